using OrleansMl.Core.Connections;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tracking;

namespace OrleansMl.Storage;

/// <summary>
/// The database and the artifact store, which holds files such as dataset shards, checkpoints and models. The <c>Storage</c> section also
/// limits how much data federated learning and experiment tracking may store.
/// </summary>
public sealed class StorageOptions
{
    /// <summary>The database.</summary>
    public DatabaseOptions Database { get; set; } = new();

    /// <summary>The artifact store.</summary>
    public ArtifactOptions Artifacts { get; set; } = new();

    /// <summary>The silo's Microsoft Entra identity.</summary>
    public EntraOptions Entra { get; set; } = new();

    /// <summary>The tables of federated jobs.</summary>
    public FederatedStorageOptions Federated { get; set; } = new();

    /// <summary>The tables of experiment tracking.</summary>
    public TrackingStorageOptions Tracking { get; set; } = new();

    // Not public, because every public property is a configuration key.
    internal StorageClients Clients { get; private set; } = new();

    /// <summary>Uses a host's clients in place of the settings that would create them.</summary>
    public void Use(StorageClients clients) => Clients = clients;

    /// <summary>Returns the validation errors, each naming its key; empty if the options are valid.</summary>
    public IReadOnlyList<string> Validate() => [.. StorageOptionsCheck.Errors(this)];
}
