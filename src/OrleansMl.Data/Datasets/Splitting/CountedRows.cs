using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Datasets.Splitting.Repeats;

namespace OrleansMl.Data.Datasets.Splitting;

/// <summary>Counts an import's rows by their values in some columns.</summary>
/// <param name="ordinals">The positions of these columns in the schema.</param>
internal sealed class CountedRows(IReadOnlyList<DatasetColumn> schema, int[] ordinals)
{
    /// <summary>Among fewer rows, any column can be unique.</summary>
    private const int MinRowsOfIds = 100;

    private const int MaxPending = 4_096;

    private readonly RowHasher _hasher = new([.. ordinals.Select(ordinal => schema[ordinal])]);
    private ColumnBatch[]? _batch;
    private ColumnBatch[] _selected = [];

    private readonly OccurrenceCounter _counts = new();
    private readonly List<ulong> _pending = [];

    public OccurrenceCounter Counts
    {
        get
        {
            Flush();
            return _counts;
        }
    }

    public IReadOnlyList<int> Ordinals => ordinals;

    public bool IgnoresIds => ordinals.Length < schema.Count;

    /// <summary>Returns a counter that ignores the columns of unique integers or words in a batch; null if there are none, or no others.</summary>
    public static CountedRows? WithoutIds(
        IReadOnlyList<DatasetColumn> schema,
        ColumnBatch[] columns,
        int rows
    )
    {
        if (rows < MinRowsOfIds)
            return null;
        int[] kept =
        [
            .. Enumerable.Range(0, schema.Count).Where(i => !IsId(schema[i], columns[i], rows)),
        ];
        return kept.Length > 0 && kept.Length < schema.Count ? new(schema, kept) : null;
    }

    public T[] Select<T>(IReadOnlyList<T> columns) =>
        Array.ConvertAll(ordinals, ordinal => columns[ordinal]);

    /// <param name="columns">All columns of a batch.</param>
    public ulong Hash(ColumnBatch[] columns, int row)
    {
        if (columns != _batch)
            _selected = Select(columns);
        _batch = columns;
        return _hasher.Hash(_selected, row);
    }

    /// <summary>Counts a row whose earlier occurrences do not matter yet.</summary>
    public void AddLater(ulong hash)
    {
        _pending.Add(hash);
        if (_pending.Count == MaxPending)
            Flush();
    }

    private void Flush()
    {
        _counts.AddRange(CollectionsMarshal.AsSpan(_pending));
        _pending.Clear();
    }

    private static bool IsId(DatasetColumn column, ColumnBatch values, int rows)
    {
        HashSet<ulong?> seen = [];
        return column.Kind is ColumnKind.Integer or ColumnKind.Text
            && Enumerable
                .Range(0, rows)
                .All(row =>
                    values.Texts?[row]?.Contains(' ', StringComparison.Ordinal) is not true
                    && seen.Add(SplitKeys.GroupOf(values, row))
                );
    }
}
