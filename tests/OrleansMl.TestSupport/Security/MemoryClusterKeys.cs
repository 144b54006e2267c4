using System.Security.Cryptography;
using OrleansMl.Core.Security;

namespace OrleansMl.TestSupport.Security;

/// <summary>The cluster's keys of a test, shared by its silos.</summary>
public sealed class MemoryClusterKeys(TimeProvider time) : IClusterKeys
{
    private readonly Lock _gate = new();
    private readonly List<ClusterKey> _keys = [];
    private readonly List<(byte[] Key, DateTimeOffset KeptAt)> _deviceKeys = [];
    private readonly ReadOnlyMemory<byte> _predictionSecret = RandomNumberGenerator.GetBytes(32);
    private int _made;

    public Task<IReadOnlyList<ClusterKey>> ReadAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_keys.Count == 0)
                Add();
            return Task.FromResult<IReadOnlyList<ClusterKey>>([.. _keys]);
        }
    }

    public Task<ReadOnlyMemory<byte>> ReadPredictionSecretAsync(
        CancellationToken cancellationToken
    ) => Task.FromResult(_predictionSecret);

    public Task<string?> AddAsync(string newest, CancellationToken cancellationToken)
    {
        lock (_gate)
            return Task.FromResult(_keys[0].Id == newest ? Add() : null);
    }

    public Task RemoveAsync(string id, CancellationToken cancellationToken)
    {
        lock (_gate)
            _keys.RemoveAll(key => key.Id == id);
        return Task.CompletedTask;
    }

    public Task KeepDeviceKeyAsync(byte[] key, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (!_deviceKeys.Exists(kept => kept.Key.SequenceEqual(key)))
                _deviceKeys.Insert(0, (key, time.GetUtcNow()));
        }
        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<byte[]>> ReadDeviceKeysAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<byte[]>>(_deviceKeys.ConvertAll(kept => kept.Key));
    }

    public Task RemoveDeviceKeysAsync(DateTimeOffset before, CancellationToken cancellationToken)
    {
        lock (_gate)
            _deviceKeys.RemoveAll(kept => kept.KeptAt < before);
        return Task.CompletedTask;
    }

    private string Add()
    {
        var id = $"k{++_made}";
        _keys.Insert(0, new ClusterKey(id, RandomNumberGenerator.GetBytes(32), time.GetUtcNow()));
        return id;
    }
}
