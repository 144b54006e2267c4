namespace OrleansMl.Gateway.Security;

/// <summary>Endpoint metadata that denies the projects with which a resource is only shared.</summary>
internal sealed class OwnerOnlyRoute
{
    public static OwnerOnlyRoute Metadata { get; } = new();
}
