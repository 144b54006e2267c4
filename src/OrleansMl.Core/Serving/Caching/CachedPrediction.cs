using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving.Caching;

/// <summary>A copy of a prediction's outputs in its own memory, to which the cache holds a reference until eviction.</summary>
internal sealed class CachedPrediction
{
    // Overheads: the entry with its node and dictionary slot; each tensor's record, name and shape.
    private const int EntryBytes = 320;
    private const int TensorBytes = 160;
    private const int Alignment = sizeof(ulong);

    private CachedPrediction(
        RequestDigest key,
        ModelVersionId version,
        IReadOnlyList<InferenceTensor> outputs,
        TensorMemory memory,
        long bytes
    )
    {
        Key = key;
        Version = version;
        Outputs = outputs;
        Memory = memory;
        Bytes = bytes;
    }

    public RequestDigest Key { get; }

    public ModelVersionId Version { get; }

    public IReadOnlyList<InferenceTensor> Outputs { get; }

    public TensorMemory Memory { get; }

    /// <summary>The size charged against the cache's capacity.</summary>
    public long Bytes { get; }

    /// <summary>The clock timestamp at which the entry expires.</summary>
    public long ExpiresAt { get; init; }

    /// <summary>Whether the entry has had a hit since insertion.</summary>
    public bool IsProtected { get; set; }

    public static CachedPrediction Copy(
        RequestDigest key,
        ModelVersionId version,
        IReadOnlyList<InferenceTensor> outputs,
        long expiresAt
    )
    {
        var room = 0;
        foreach (var tensor in outputs)
            room += Aligned(tensor.Data.Length);
        var memory = new TensorMemory();
        var buffer = memory.Rent(Math.Max(1, room));
        var copies = new InferenceTensor[outputs.Count];
        var at = 0;
        for (var i = 0; i < copies.Length; i++)
        {
            var data = outputs[i].Data;
            data.CopyTo(buffer.AsMemory(at));
            copies[i] = outputs[i] with { Data = buffer.AsMemory(at, data.Length) };
            at += Aligned(data.Length);
        }
        return new CachedPrediction(
            key,
            version,
            copies,
            memory,
            buffer.Length + EntryBytes + (long)TensorBytes * copies.Length
        )
        {
            ExpiresAt = expiresAt,
        };
    }

    private static int Aligned(int bytes) => (bytes + Alignment - 1) & -Alignment;
}
