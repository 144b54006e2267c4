using System.Numerics;
using System.Runtime.CompilerServices;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features;

/// <summary>Row keys, encoded and hashed once for all views with the same entity keys.</summary>
internal sealed class RowKeys
{
    private readonly byte[] _bytes;
    private readonly int[] _ends;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public RowKeys(FeatureKeys keys, ReadOnlySpan<ColumnBatch> columns, int rows)
    {
        _ends = new int[rows + 1];
        Hashes = new ulong[rows];
        _bytes = new byte[rows * 16];
        for (var row = 0; row < rows; row++)
        {
            var key = keys.Of(columns, row);
            var end = _ends[row] + key.Length;
            if (end > _bytes.Length)
                Array.Resize(ref _bytes, Math.Max(end, _bytes.Length * 2));
            key.CopyTo(_bytes.AsSpan(_ends[row]));
            _ends[row + 1] = end;
            Hashes[row] = FeatureEvents.HashOf(key);
        }
        Order = GroupByKey(Hashes);
    }

    /// <summary>The rows by the leading bits of their keys' hashes, which is the order of the files and keeps a key's rows together.</summary>
    public int[] Order { get; }

    public ulong[] Hashes { get; }

    /// <summary>A row's key, or empty if missing.</summary>
    public ReadOnlySpan<byte> this[int row] => _bytes.AsSpan(_ends[row].._ends[row + 1]);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int[] GroupByKey(ulong[] hashes)
    {
        var bits = BitOperations.Log2((uint)hashes.Length) + 1;
        var starts = new int[1 << bits];
        foreach (var hash in hashes)
            starts[hash >> (64 - bits)]++;
        var total = 0;
        foreach (ref var start in starts.AsSpan())
            (start, total) = (total, total + start);

        var order = new int[hashes.Length];
        for (var row = 0; row < hashes.Length; row++)
            order[starts[hashes[row] >> (64 - bits)]++] = row;
        return order;
    }
}
