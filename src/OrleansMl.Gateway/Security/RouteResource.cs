using OrleansMl.Contracts.Trust;

namespace OrleansMl.Gateway.Security;

/// <summary>Endpoint metadata that says which project a request concerns. The last one counts.</summary>
/// <param name="Target">How the project is determined.</param>
/// <param name="Kind">The kind of resource, for <see cref="AccessTarget.Resource"/>.</param>
/// <param name="Value">The route value that names the resource.</param>
public sealed record RouteResource(
    AccessTarget Target,
    ResourceKind Kind = default,
    string? Value = null
)
{
    /// <summary>The model that the route value <c>model</c> names.</summary>
    internal static RouteResource Model { get; } =
        new(AccessTarget.Resource, ResourceKind.Model, "model");
}
