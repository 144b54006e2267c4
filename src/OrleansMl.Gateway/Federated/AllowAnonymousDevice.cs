namespace OrleansMl.Gateway.Federated;

/// <summary>Metadata of a device's route that needs no token: its first.</summary>
internal sealed class AllowAnonymousDevice
{
    /// <summary>The one.</summary>
    public static AllowAnonymousDevice Metadata { get; } = new();
}
