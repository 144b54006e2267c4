using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Devices.Inputs;

namespace OrleansMl.Devices.Graphs;

/// <summary>
/// Keeps a frozen encoder's outputs across rounds, keyed by its inputs' content so that the app may edit its examples. A full cache
/// takes no more entries: each epoch reads all examples, so eviction would gain nothing. Thread-safe.
/// </summary>
internal sealed class FeatureCache(long capacity)
{
    private readonly ConcurrentDictionary<ArtifactId, Dictionary<string, Cell>> _entries = new();
    private long _bytes;

    public static ArtifactId KeyOf(IEnumerable<Cell> inputs)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var cell in inputs)
        {
            hash.AppendData(MemoryMarshal.AsBytes(cell.Shape.AsSpan()));
            hash.AppendData(cell.Data.Span);
            foreach (var text in cell.Strings ?? [])
            {
                hash.AppendData(BitConverter.GetBytes(text.Length));
                hash.AppendData(MemoryMarshal.AsBytes(text.AsSpan()));
            }
        }
        return ArtifactId.FromDigest(hash.GetHashAndReset());
    }

    public Dictionary<string, Cell>? Find(ArtifactId key) => _entries.GetValueOrDefault(key);

    public void Add(ArtifactId key, Dictionary<string, Cell> features)
    {
        if (Interlocked.Add(ref _bytes, features.Values.Sum(cell => cell.Bytes)) <= capacity)
            _entries[key] = features;
    }
}
