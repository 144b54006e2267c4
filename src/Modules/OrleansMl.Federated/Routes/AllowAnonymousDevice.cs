namespace OrleansMl.Federated.Routes;

/// <summary>Marks the route of a device's first request, which needs no token.</summary>
internal sealed class AllowAnonymousDevice
{
    public static AllowAnonymousDevice Metadata { get; } = new();
}
