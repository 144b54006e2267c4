using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using ParquetSharp;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets;

/// <summary>
/// Reads shards in batches with Parquet's physical readers, with no per-row allocation except for new strings. Thread-safe: each read opens its
/// own file.
/// </summary>
internal sealed class ShardReader : IDatasetReader
{
    // Matches the writer's default row group, so a batch is one decode per column. Also bounds the reader's memory.
    private const int BatchRows = 8_192;
    private const long BatchBytes = 8L << 20;

    private static readonly SmallShardCache SmallShards = new();

    public IEnumerable<DatasetBatch> ReadShard(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        bool withLines = false
    ) => Read(path, Resolve(schema, columns), 0, long.MaxValue, withLines);

    public IEnumerable<(long First, DatasetBatch Batch)> ReadRange(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        long skip,
        long take
    )
    {
        var first = skip;
        foreach (var batch in Read(path, Resolve(schema, columns), skip, take))
        {
            yield return (first, batch);
            first += batch.Rows;
        }
    }

    private static DatasetColumn[] Resolve(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns
    )
    {
        return columns
            .Select(name =>
                schema.FirstOrDefault(c => c.Name == name)
                ?? throw new InvalidInputException(
                    $"The dataset has no column '{name}'. Available columns: {string.Join(", ", schema.Select(c => $"'{c.Name}'"))}."
                )
            )
            .ToArray();
    }

    /// <summary>Reads some rows of a shard, skipping those before without decoding their values to .NET.</summary>
    internal static IEnumerable<DatasetBatch> Read(
        string path,
        IReadOnlyList<DatasetColumn> columns,
        long skip,
        long take,
        bool withLines = false
    )
    {
        var rowBytes = 16L * columns.Count + columns.Sum(c => (long)ShardSchema.FixedLength(c));
        var rows = (int)Math.Clamp(BatchBytes / Math.Max(1, rowBytes), 1, BatchRows);
        var decoded = Decode(path, columns, skip, take, withLines, rows);
        return skip == 0 && take == long.MaxValue && !withLines
            ? SmallShards.Read(path, columns, decoded)
            : decoded;
    }

    /// <summary>Reads a shard in the batches in which it was written, so that writing them again gives the same bytes.</summary>
    internal static IEnumerable<DatasetBatch> ReadRowGroups(
        string path,
        IReadOnlyList<DatasetColumn> columns,
        bool withLines
    ) => Decode(path, columns, 0, long.MaxValue, withLines, batchRows: null);

    private static int FindLargestRowGroup(ParquetFileReader file)
    {
        var largest = 1L;
        for (var g = 0; g < file.FileMetaData.NumRowGroups; g++)
        {
            using var group = file.RowGroup(g);
            largest = Math.Max(largest, group.MetaData.NumRows);
        }
        return (int)largest;
    }

    private static IEnumerable<DatasetBatch> Decode(
        string path,
        IReadOnlyList<DatasetColumn> columns,
        long skip,
        long take,
        bool withLines,
        int? batchRows
    )
    {
        using var file = new ParquetFileReader(path);
        var ordinals = columns.Select(c => Find(file, path, c)).ToArray();
        var split = Find(file, path, DatasetSplits.ColumnName, PhysicalType.Int32, 0);
        var lines = withLines ? FindLines(file) : null;
        var rows = batchRows ?? FindLargestRowGroup(file);
        // Full-batch buffers land on the large object heap, which costs more than reading a small file.
        var buffers = new ShardReadBuffers((int)Math.Clamp(file.FileMetaData.NumRows, 1, rows));
        for (var g = 0; g < file.FileMetaData.NumRowGroups && take > 0; g++)
        {
            using var group = file.RowGroup(g);
            var groupRows = group.MetaData.NumRows;
            if (skip >= groupRows)
            {
                skip -= groupRows;
                continue;
            }
            var name = lines is { } of ? ShardReadBuffers.ReadFile(group, of.File) : null;
            var readers = new ColumnReader[columns.Count + (lines is null ? 1 : 2)];
            try
            {
                for (var i = 0; i < columns.Count; i++)
                    readers[i] = group.Column(ordinals[i]);
                readers[columns.Count] = group.Column(split);
                if (lines is { } place)
                    readers[^1] = group.Column(place.Line);
                if (skip > 0)
                    foreach (var reader in readers)
                        reader.Skip(skip);
                var left = Math.Min(groupRows - skip, take);
                take -= left;
                skip = 0;
                for (; left > 0; left -= rows)
                    yield return ReadBatch(
                        readers,
                        columns,
                        (int)Math.Min(left, rows),
                        buffers
                    ) with
                    {
                        // A merged shard has no name for rows that came without lines.
                        File = name is "" ? null : name,
                    };
            }
            finally
            {
                foreach (var reader in readers)
                    reader?.Dispose();
            }
        }
    }

    private static DatasetBatch ReadBatch(
        ColumnReader[] readers,
        IReadOnlyList<DatasetColumn> columns,
        int rows,
        ShardReadBuffers buffers
    )
    {
        var batch = new ColumnBatch[columns.Count];
        for (var i = 0; i < columns.Count; i++)
            batch[i] = buffers.Read(readers[i], columns[i], rows);
        return new DatasetBatch(
            rows,
            buffers.ReadSplits((ColumnReader<int>)readers[columns.Count], rows),
            batch
        )
        {
            Lines =
                readers.Length > columns.Count + 1
                    ? ShardReadBuffers.ReadLines((ColumnReader<long>)readers[^1], rows)
                    : null,
        };
    }

    // User columns with these names are distinguished by being optional.
    private static (int Line, int File)? FindLines(ParquetFileReader file)
    {
        var schema = file.FileMetaData.Schema;
        var line = -1;
        for (var i = 0; i < schema.NumColumns; i++)
        {
            var column = schema.Column(i);
            if (column.MaxDefinitionLevel > 0)
                continue;
            if (column.Name == DatasetSplits.LineColumnName)
                line = i;
            else if (column.Name == DatasetSplits.FileColumnName && line >= 0)
                return (line, i);
        }
        return null;
    }

    private static int Find(ParquetFileReader file, string path, DatasetColumn column) =>
        Find(
            file,
            path,
            column.Name,
            ShardSchema.PhysicalTypeOf(column.Kind),
            ShardSchema.FixedLength(column),
            isArray: column.Kind is ColumnKind.Vector or ColumnKind.Tensor
        );

    private static int Find(
        ParquetFileReader file,
        string path,
        string name,
        PhysicalType type,
        int length,
        bool isArray = false
    )
    {
        var schema = file.FileMetaData.Schema;
        for (var i = 0; i < schema.NumColumns; i++)
        {
            var found = schema.Column(i);
            if (found.Name != name)
                continue;
            // Shards written before the column was widened hold integers, which are read as doubles.
            if (type == PhysicalType.Double && found.PhysicalType == PhysicalType.Int64)
                return i;
            if (
                isArray
                && found.PhysicalType != type
                && found.PhysicalType is PhysicalType.ByteArray or PhysicalType.FixedLenByteArray
            )
                return i;
            if (found.PhysicalType != type || (length > 0 && found.TypeLength != length))
                throw new InvalidDataException(
                    Invariant(
                        $"Shard {path}: column '{name}' must be {type} of length {length}, got {found.PhysicalType} of length {found.TypeLength}."
                    )
                );
            return i;
        }
        throw new InvalidDataException($"Shard {path}: expected a column '{name}', found none.");
    }
}
