using OrleansMl.Contracts;

namespace OrleansMl.Core.Security;

/// <summary>The secrets shared by a cluster's silos, used for mutual authentication and to sign cluster tokens. They are created once, in the cluster's database.</summary>
public interface IClusterKeys
{
    /// <summary>No token that a device key has signed is valid for longer.</summary>
    const int MaxDeviceTokenDays = 365;

    /// <summary>Reads the keys, newest first, creating the first if none exists. Silos that start concurrently get the same key.</summary>
    /// <exception cref="UnavailableException">The database is not responding.</exception>
    Task<IReadOnlyList<ClusterKey>> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Reads the secret that signs prediction IDs, creating it if none exists. It is never rotated, because outcomes can arrive months later.</summary>
    /// <exception cref="UnavailableException">The database is not responding.</exception>
    Task<ReadOnlyMemory<byte>> ReadPredictionSecretAsync(CancellationToken cancellationToken);

    /// <summary>Adds a key after the newest that the caller knows.</summary>
    /// <returns>The new key's ID, or null if another silo added one first. Concurrent rotations thus collapse into one.</returns>
    /// <exception cref="UnavailableException">The database is not responding.</exception>
    Task<string?> AddAsync(string newest, CancellationToken cancellationToken);

    /// <summary>Removes a key; nothing happens when there is none.</summary>
    /// <exception cref="UnavailableException">The database is not responding.</exception>
    Task RemoveAsync(string id, CancellationToken cancellationToken);

    /// <summary>Stores a <see cref="ClusterKeyMaterial.DeviceKey"/>, so that it outlasts its cluster key. Repeating the call changes nothing.</summary>
    /// <exception cref="UnavailableException">The database is not responding.</exception>
    Task KeepDeviceKeyAsync(byte[] key, CancellationToken cancellationToken);

    /// <summary>Reads the stored device keys, newest first.</summary>
    /// <exception cref="UnavailableException">The database is not responding.</exception>
    Task<IReadOnlyList<byte[]>> ReadDeviceKeysAsync(CancellationToken cancellationToken);

    /// <summary>Removes the device keys that were stored before a time.</summary>
    /// <exception cref="UnavailableException">The database is not responding.</exception>
    Task RemoveDeviceKeysAsync(DateTimeOffset before, CancellationToken cancellationToken);
}
