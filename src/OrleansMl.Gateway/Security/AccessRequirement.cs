using OrleansMl.Contracts.Trust;

namespace OrleansMl.Gateway.Security;

/// <summary>Endpoint metadata for the required access. The last entry wins, so a route can override its group. An endpoint without one requires an administrator.</summary>
/// <param name="Any">One of these permissions; <see cref="Permission.None"/> is open to everybody.</param>
/// <param name="Scope">How the endpoint's model is identified.</param>
public sealed record AccessRequirement(Permission Any, ModelScope Scope)
{
    /// <summary>The requirement for endpoints that declare none.</summary>
    internal static AccessRequirement Undeclared { get; } =
        new(Permission.Administer, ModelScope.All);
}
