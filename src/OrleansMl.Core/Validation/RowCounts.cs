using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Numerics;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Validation;

/// <summary>A profile of a set of rows, for comparison with another. Not thread-safe.</summary>
public sealed class RowCounts
{
    private const int MaxUnknown = 10_000;
    private const int MaxDistinctRows = 1 << 20;
    private readonly IReadOnlyList<CheckedColumn> _columns;

    /// <summary>Each checked column's index in these rows' schema; -1 if it is absent or of another kind.</summary>
    private readonly int[] _places;
    private readonly IReadOnlyList<DatasetColumn> _schema;
    private readonly FeatureCounter[] _counters;
    private readonly DatasetStatistics _statistics;
    private readonly IRowProgram? _conditions;
    private readonly double[] _last;

    /// <summary>The current row, as <see cref="Runs"/> stores it.</summary>
    private readonly double[] _codes;
    private readonly DuplicateCounter<ulong>? _earlier;
    private ulong _before;
    private ulong _secondPrevious;

    /// <param name="schema">The rows' own columns.</param>
    /// <param name="rows">The expected row count.</param>
    /// <param name="conditions">The compiled row conditions, if any.</param>
    /// <param name="count">How many conditions there are.</param>
    /// <param name="earlier">The rows that they are appended to; null: none.</param>
    internal RowCounts(
        IReadOnlyList<CheckedColumn> columns,
        IReadOnlyList<DatasetColumn> schema,
        long rows,
        IRowProgram? conditions,
        int count,
        DuplicateCounter<ulong>? earlier
    )
    {
        _columns = columns;
        _schema = schema;
        _conditions = conditions;
        _places =
        [
            .. columns.Select(column =>
                schema.ToList().FindIndex(own => own.Name == column.Column.Name)
                    is var place
                        and >= 0
                && Fits(column, schema[place])
                    ? place
                    : -1
            ),
        ];
        _counters = [.. columns.Select(column => new FeatureCounter(column.Profile))];
        _statistics = new DatasetStatistics(schema, new StatisticsLimits());
        _last = new double[columns.Count];
        Array.Fill(_last, double.NegativeInfinity);
        Rising = Enumerable.Repeat(true, columns.Count).ToArray();
        Beyond = [.. columns.Select(_ => new RowExamples())];
        Violations = [.. columns.Select(column => new ColumnViolations(column))];
        Far = [.. columns.Select(_ => new RowExamples())];
        Missing = [.. columns.Select(_ => new RowExamples())];
        Binned =
        [
            .. columns.Select(column =>
                Enumerable
                    .Range(0, column.Profile.BinCount)
                    .Select(_ => new RowExamples())
                    .ToArray()
            ),
        ];
        Broken = [.. Enumerable.Range(0, count).Select(_ => new RowExamples())];
        Sample = new RowSample(columns, rows);
        Runs = new RunSample(columns.Count, rows);
        _codes = new double[columns.Count];
        _earlier = earlier;
    }

    public long Rows { get; private set; }

    /// <summary>Numbers beyond a column's bounds.</summary>
    internal RowExamples[] Beyond { get; }

    /// <summary>The values of each column that violate its written expectations.</summary>
    internal ColumnViolations[] Violations { get; }

    /// <summary>Numbers so far out of bounds that a single one is an anomaly.</summary>
    internal RowExamples[] Far { get; }

    /// <summary>Rows without a column's value.</summary>
    internal RowExamples[] Missing { get; }

    /// <summary>Rows in each of a column's bins.</summary>
    internal RowExamples[][] Binned { get; }

    /// <summary>Rows that equal an earlier one.</summary>
    internal RowExamples Again { get; } = new();

    /// <summary>The first row with each unknown category.</summary>
    internal Dictionary<(int Column, string Value), string?> Unknown { get; } = [];

    /// <summary>Rows that break each condition.</summary>
    internal RowExamples[] Broken { get; }

    /// <summary>Whether each column is non-decreasing, like a counter.</summary>
    internal bool[] Rising { get; }

    /// <summary>Appended rows that duplicate an existing row.</summary>
    internal RowExamples Known { get; } = new();

    internal RowSample Sample { get; }

    internal RunSample Runs { get; }

    internal DuplicateCounter<ulong> Repeated { get; } = new(MaxDistinctRows);

    /// <summary>Runs of three consecutive rows, which reveal a duplicated block even where single duplicates are common.</summary>
    internal DuplicateCounter<ulong> Threes { get; } = new(MaxDistinctRows);

    /// <summary>Finds a checked column in these rows' schema; null if absent.</summary>
    internal DatasetColumn? Find(int column) =>
        _schema.FirstOrDefault(own => own.Name == _columns[column].Column.Name);

    internal bool IsCounted(int column) => _places[column] >= 0;

    internal Contracts.Serving.Watching.FeatureCounts CountsOf(int column) =>
        _counters[column].ToCounts();

    /// <summary>Returns these rows' statistics by column name.</summary>
    internal IReadOnlyDictionary<string, ColumnStatistics> Statistics() =>
        _statistics.ToStatistics() is [var all]
            ? all.Columns.ToDictionary(column => column.Column)
            : new Dictionary<string, ColumnStatistics>();

    /// <summary>Adds a batch that contains all schema columns.</summary>
    public void Add(DatasetBatch batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        _statistics.Add(batch with { Splits = new byte[batch.Rows] });
        var values = new double[_columns.Count];
        for (var row = 0; row < batch.Rows; row++)
        {
            var hash = 0UL;
            for (var i = 0; i < _columns.Count; i++)
            {
                values[i] = double.NaN;
                _codes[i] = 0;
                if (_places[i] >= 0 && _columns[i].Column.Kind is ColumnKind.ImageFile)
                    hash = Mix(hash, AddImageFile(i, batch, row));
                if (_places[i] < 0 || !_columns[i].IsSingle)
                    continue;
                (values[i], var own) = Add(i, batch, batch.Columns[_places[i]], row);
                hash = Mix(hash, own);
                if (!_columns[i].IsCategory || double.IsNaN(values[i]))
                    _codes[i] = values[i];
            }
            Rows++;
            Sample.Offer(batch, row, values);
            Runs.Offer(_codes);
            if (_earlier?.Contains(hash) == true)
                Known.Add(batch, row, null);
            if (Repeated.Add(hash))
                Again.Add(batch, row, null);
            // Equal rows are naturally adjacent in a sorted table.
            if (Rows > 2 && hash != _before)
                Threes.Add(Mix(Mix(_secondPrevious, _before), hash));
            _secondPrevious = _before;
            _before = hash;
        }
        Check(batch);

        for (var i = 0; i < _columns.Count; i++)
        {
            if (_places[i] >= 0)
                Violations[i].Add(_schema[_places[i]], batch, batch.Columns[_places[i]]);
        }
    }

    /// <summary>Looks for these rows' unique values in rows that they are appended to, which have only the given columns.</summary>
    public void AddEarlier(IReadOnlyList<DatasetColumn> columns, DatasetBatch batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        foreach (var (own, values) in columns.Zip(batch.Columns))
            Violations[_columns.TakeWhile(column => column.Column.Name != own.Name).Count()]
                .AddEarlier(own, batch, values);
    }

    private void Check(DatasetBatch batch)
    {
        if (_conditions?.Run(batch.Columns, batch.Rows) is not { } kept)
            return;
        for (var i = 0; i < kept.Count; i++)
        {
            for (var row = 0; row < batch.Rows; row++)
            {
                // As in SQL, a NULL result is not a violation.
                if (kept[i].Missing?[row] != true && !kept[i].Booleans![row])
                    Broken[i].Add(batch, row, null);
            }
        }
    }

    private (double Value, ulong Hash) Add(
        int index,
        DatasetBatch batch,
        ColumnBatch values,
        int row
    )
    {
        var column = _columns[index];
        var counter = _counters[index];
        if (column.IsCategory)
        {
            if (column.TextOf(_schema[_places[index]], values, row) is not { } text)
            {
                counter.AddMissing();
                Missing[index].Add(batch, row, null);
                return (double.NaN, 1);
            }
            counter.Add(text);
            if (
                !column.Knows(text)
                && Unknown.Count < MaxUnknown
                && !Unknown.ContainsKey((index, text))
            )
                Unknown[(index, text)] = RowExamples.Show(batch, row, text);
            var category = column.Profile.BinOf(text);
            Binned[index][category].Add(batch, row, text);
            _codes[index] = column.Profile.CodeOf(text);
            return (
                category,
                ((ulong)text.Length << 32) | (uint)text.GetHashCode(StringComparison.Ordinal)
            );
        }
        var number = values.NumberAt(row);
        if (double.IsNaN(number))
        {
            counter.AddMissing();
            Missing[index].Add(batch, row, null);
            return (double.NaN, 1);
        }
        counter.Add(number);
        Rising[index] &= number >= _last[index];
        _last[index] = number;
        if (number < column.FarBelow || number > column.FarAbove)
            Far[index].Add(batch, row, column.Show(number));
        if (number < column.Least || number > column.Most)
            Beyond[index].Add(batch, row, column.Show(number));
        if (column.Profile.BinCount == 0)
            return (number, BitConverter.DoubleToUInt64Bits(number));
        var bin = column.Profile.BinOf(number);
        if (Binned[index][bin].IsWanted)
            Binned[index][bin].Add(batch, row, column.Show(number));
        return (number, BitConverter.DoubleToUInt64Bits(number));
    }

    // An image file has no value to count, but it can be missing and it distinguishes rows.
    private ulong AddImageFile(int index, DatasetBatch batch, int row)
    {
        if (batch.Columns[_places[index]].Texts![row] is { } hash)
            return Convert.ToUInt64(hash[..16], 16);
        _counters[index].AddMissing();
        Missing[index].Add(batch, row, null);
        return 1;
    }

    private static bool Fits(CheckedColumn column, DatasetColumn own) =>
        column.IsSingle
            ? own.Kind
                is not (
                    ColumnKind.Image
                    or ColumnKind.ImageFile
                    or ColumnKind.Vector
                    or ColumnKind.Tensor
                )
                && (column.IsCategory || IsDate(column.Column) == IsDate(own))
                && (column.IsCategory || own.Kind is not ColumnKind.Text)
            : own.Kind == column.Column.Kind && own.Shape.SequenceEqual(column.Column.Shape);

    private static bool IsDate(DatasetColumn column) => column.Kind is ColumnKind.Date;

    private static ulong Mix(ulong hash, ulong value)
    {
        hash = (hash ^ value) * SplitMix64.Increment;
        return hash ^ (hash >> 32);
    }
}
