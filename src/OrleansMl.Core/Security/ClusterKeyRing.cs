using System.Collections.Frozen;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.Extensions.Options;

namespace OrleansMl.Core.Security;

/// <summary>This silo's copy of the cluster keys. Reads are lock-free, and each database refresh replaces the copy. Thread-safe.</summary>
public sealed class ClusterKeyRing(TimeProvider time, IOptions<ClusterTokenOptions> options)
{
    private readonly TimeSpan _delay = options.Value.ActivationDelay;
    private volatile byte[] _predictionSecret = RandomNumberGenerator.GetBytes(32);
    private volatile IReadOnlyList<byte[]> _keptDeviceKeys = [];
    private Copy? _copy;

    /// <summary>Whether keys were read.</summary>
    public bool IsLoaded => Volatile.Read(ref _copy) is not null;

    /// <summary>Increases whenever the keys change.</summary>
    public int Generation => Volatile.Read(ref _copy)?.Generation ?? 0;

    /// <summary>The credential that this silo presents to others, or null until the keys are loaded.</summary>
    public string? Proof => Volatile.Read(ref _copy)?.Active.Proof;

    /// <summary>The current signing key.</summary>
    public ClusterKeyMaterial? Active => Volatile.Read(ref _copy)?.Active;

    /// <summary>The keys, newest first.</summary>
    public IReadOnlyList<ClusterKeyMaterial> Keys => Volatile.Read(ref _copy)?.Keys ?? [];

    /// <summary>The secret that signs prediction IDs. It is a random one until the cluster's is loaded, which is before a silo's first call.</summary>
    public ReadOnlyMemory<byte> PredictionSecret
    {
        get => _predictionSecret;
        set => _predictionSecret = value.ToArray();
    }

    /// <summary>The device keys of earlier cluster keys, which still verify devices' tokens.</summary>
    public IReadOnlyList<byte[]> KeptDeviceKeys
    {
        get => _keptDeviceKeys;
        set => _keptDeviceKeys = value;
    }

    /// <summary>Applies the keys, given newest first. A new key starts signing only after every silo has had time to load it; the first key signs immediately.</summary>
    public void Apply(IReadOnlyList<ClusterKey> keys)
    {
        ArgumentNullException.ThrowIfNull(keys);
        if (keys.Count == 0)
            return;
        var before = Volatile.Read(ref _copy);
        var known = before?.Keys.ToDictionary(key => key.Proof) ?? [];
        var materials = keys.Select(key => new ClusterKeyMaterial(key))
            .Select(key => known.GetValueOrDefault(key.Proof) ?? key)
            .ToList();
        var ready = time.GetUtcNow() - _delay;
        var active = materials.FirstOrDefault(key => key.CreatedAt <= ready) ?? materials[^1];
        if (before is not null && before.Active == active && before.Keys.SequenceEqual(materials))
            return;
        Volatile.Write(
            ref _copy,
            new Copy(
                (before?.Generation ?? 0) + 1,
                materials,
                active,
                materials.ToFrozenDictionary(key => key.Id)
            )
        );
    }

    public ClusterKeyMaterial? Find(string id) =>
        Volatile.Read(ref _copy)?.ById.GetValueOrDefault(id);

    /// <summary>Checks whether a call's credential is a valid silo proof.</summary>
    public bool IsProof(object? shown)
    {
        if (shown is not string text || Volatile.Read(ref _copy) is not { } copy)
            return false;
        // An in-process call passes the same instance.
        if (ReferenceEquals(text, copy.Active.Proof))
            return true;
        var bytes = MemoryMarshal.AsBytes(text.AsSpan());
        foreach (var key in copy.Keys)
        {
            if (
                CryptographicOperations.FixedTimeEquals(
                    bytes,
                    MemoryMarshal.AsBytes(key.Proof.AsSpan())
                )
            )
                return true;
        }
        return false;
    }

    private sealed record Copy(
        int Generation,
        IReadOnlyList<ClusterKeyMaterial> Keys,
        ClusterKeyMaterial Active,
        FrozenDictionary<string, ClusterKeyMaterial> ById
    );
}
