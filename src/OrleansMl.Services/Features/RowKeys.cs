using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features;

/// <summary>Row keys, encoded and hashed once for all views with the same entity keys.</summary>
internal sealed class RowKeys
{
    private readonly byte[] _bytes;
    private readonly int[] _ends;

    public RowKeys(FeatureKeys keys, IReadOnlyList<ColumnBatch> columns, int rows)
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
        Order = new int[rows];
        for (var row = 0; row < rows; row++)
            Order[row] = row;
        Ordered = [.. Hashes];
        Array.Sort(Ordered, Order);
    }

    /// <summary>Row indexes sorted by key hash. This matches the file order, so consecutive lookups have good memory locality.</summary>
    public int[] Order { get; }

    /// <summary>The hashes in sorted order.</summary>
    public ulong[] Ordered { get; }

    public ulong[] Hashes { get; }

    /// <summary>A row's key, or empty if missing.</summary>
    public ReadOnlySpan<byte> this[int row] => _bytes.AsSpan(_ends[row].._ends[row + 1]);
}
