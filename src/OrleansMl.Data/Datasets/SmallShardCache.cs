using System.Collections.Concurrent;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets;

/// <summary>
/// Keeps the decoded rows of small shards. Each append adds a shard, and opening a Parquet file costs as much as reading thousands of
/// rows, so retraining would otherwise get slower with every append. Thread-safe.
/// </summary>
internal sealed class SmallShardCache
{
    private const int MaxFileBytes = 32 << 10;
    private const int MaxEntryBytes = 256 << 10;
    private const int MaxTotalBytes = 32 << 20;
    private const int ColumnOverheadBytes = 256;
    private const int StringOverheadBytes = 32;

    private readonly ConcurrentDictionary<
        (string Path, string Columns),
        List<DatasetBatch>
    > _entries = new();
    private long _bytes;

    /// <summary>Returns all rows of a shard, from the cache or else from <paramref name="decoded"/>, which must be lazy.</summary>
    public IEnumerable<DatasetBatch> Read(
        string path,
        IReadOnlyList<DatasetColumn> columns,
        IEnumerable<DatasetBatch> decoded
    )
    {
        // Only a file that is named by its content cannot change.
        if (
            !ArtifactId.TryParse(Path.GetFileName(path), null, out _)
            || new FileInfo(path) is not { Exists: true, Length: <= MaxFileBytes }
        )
            return decoded;

        var key = (
            path,
            string.Concat(
                columns.Select(column =>
                    Invariant(
                        $"{column.Name}\0{(int)column.Kind},{column.Nullable},{ShardSchema.FixedLength(column)}\0"
                    )
                )
            )
        );
        return _entries.TryGetValue(key, out var cached) ? cached.Select(Copy) : Fill(key, decoded);
    }

    private IEnumerable<DatasetBatch> Fill(
        (string Path, string Columns) key,
        IEnumerable<DatasetBatch> decoded
    )
    {
        List<DatasetBatch> batches = [];
        var bytes = 2L * (key.Path.Length + key.Columns.Length);
        foreach (var batch in decoded)
        {
            bytes += batch.Rows + batch.Columns.Sum(SizeOf);
            if (bytes <= MaxEntryBytes)
                batches.Add(Copy(batch));
            yield return batch;
        }

        if (bytes > MaxEntryBytes)
            yield break;
        if (Interlocked.Add(ref _bytes, bytes) > MaxTotalBytes)
        {
            Interlocked.Exchange(ref _bytes, bytes);
            _entries.Clear();
        }

        _entries[key] = batches;
    }

    private static long SizeOf(ColumnBatch column)
    {
        Array?[] arrays =
        [
            column.Numbers,
            column.Integers,
            column.Booleans,
            column.Pixels,
            column.Vectors,
            column.Missing,
        ];
        var texts = column.Texts?.Sum(text => StringOverheadBytes + (2L * (text?.Length ?? 0)))
            ?? 0;
        var tensors = column.Tensors?.Sum(cell =>
            ColumnOverheadBytes + (long)(cell?.ByteLength ?? 0)
        ) ?? 0;
        return ColumnOverheadBytes
            + texts
            + tensors
            + arrays.OfType<Array>().Sum(Buffer.ByteLength);
    }

    // A reader owns the arrays that it gets, and may change them.
    private static DatasetBatch Copy(DatasetBatch batch) =>
        new(batch.Rows, [.. batch.Splits], [.. batch.Columns.Select(Copy)]);

    private static ColumnBatch Copy(ColumnBatch column) =>
        new()
        {
            Numbers = column.Numbers?[..],
            Integers = column.Integers?[..],
            Booleans = column.Booleans?[..],
            Texts = column.Texts?[..],
            Pixels = column.Pixels?[..],
            Vectors = column.Vectors?[..],
            Tensors = column.Tensors?[..],
            Missing = column.Missing?[..],
        };
}
