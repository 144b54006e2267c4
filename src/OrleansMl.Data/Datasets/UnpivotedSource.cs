using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using static System.FormattableString;
using static OrleansMl.Core.Datasets.Calendars.UnpivotedColumns;

namespace OrleansMl.Data.Datasets;

/// <summary>Turns a table with one column per series into one row per series and time.</summary>
internal sealed class UnpivotedSource : IRowSource
{
    private const int MaxListed = 20;

    private readonly IRowSource _table;
    private readonly IReadOnlyList<string> _requested;
    private readonly int[] _series;
    private readonly int[] _kept;

    private UnpivotedSource(
        IRowSource table,
        DatasetImportRequest request,
        IReadOnlyList<string> requested
    )
    {
        _table = table;
        _requested = requested;
        var all = Enumerable.Range(0, table.Schema.Count).ToList();
        // An append may lack a series or add one, or have one row per series and time already.
        _series = request.Table.Unpivot is [_, ..]
            ? [.. requested.SelectMany(Select).Distinct()]
            :
            [
                .. all.Where(c =>
                    NameOf(c) != request.Splits.Column
                    && request.PersonalData.ActionOf(NameOf(c)) is null
                    && request.AppendTo!.Schema.All(stored => stored.Name != NameOf(c))
                ),
            ];
        _kept = [.. all.Except(_series)];
        Schema =
            _series.Length == 0
                ? table.Schema
                :
                [
                    .. _kept.Select(c => table.Schema[c]),
                    new() { Name = Series, Kind = ColumnKind.Text },
                    new()
                    {
                        Name = Value,
                        Kind = ColumnKind.Number,
                        Nullable = true,
                    },
                ];

        if (
            Schema.CountBy(column => column.Name).FirstOrDefault(name => name.Value > 1).Key is
            { } taken
        )
            throw new InvalidInputException(
                $"unpivot: {List(_series)} would become the columns '{Series}' and '{Value}', but the table has a column '{taken}' already. Rename it."
            );
        if (table.Schema.FirstOrDefault(column => !ColumnText.IsScalar(column.Kind)) is { } other)
            throw new InvalidInputException(
                $"unpivot: expected one value per cell, but '{other.Name}' is {DatasetSchemas.Describe(other)}."
            );
    }

    public IReadOnlyList<DatasetColumn> Schema { get; }

    public bool ProvidesTestSplit => _table.ProvidesTestSplit;

    public IReadOnlyCollection<string> SkippedColumns => _table.SkippedColumns;

    public long BytesTotal => _table.BytesTotal;

    public long BytesRead => _table.BytesRead;

    public IReadOnlyList<string> Reading =>
        _series.Length == 0
            ? _table.Reading
            :
            [
                .. _table.Reading,
                $"unpivoted {List(_series)}: '{Series}' holds their names, and '{Value}' their values",
            ];

    public TableOptions Form => (_table.Form ?? new()) with { Unpivot = _requested };

    public TableOptions? Layout => _table.Layout;

    /// <summary>Opens a table, and unpivots it if the request says so, or if it appends to an unpivoted dataset.</summary>
    public static IRowSource Open(
        DatasetImportRequest request,
        Func<DatasetImportRequest, IRowSource> open
    )
    {
        if ((request.Table.Unpivot ?? request.AppendTo?.Form?.Unpivot) is not [_, ..] requested)
            return open(request);

        var table = open(
            request with
            {
                Table = request.Table with { Unpivot = null },
                ColumnKinds = request
                    .ColumnKinds.Where(kind => kind.Key is not (Series or Value))
                    .ToDictionary(),
            }
        );
        try
        {
            return new UnpivotedSource(table, request, requested);
        }
        catch
        {
            table.Dispose();
            throw;
        }
    }

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken) =>
        _table
            .ReadBatches(cancellationToken)
            .SelectMany(batch =>
                _series.Length == 0 ? [batch] : _series.Select(column => Take(batch, column))
            );

    public void Dispose() => _table.Dispose();

    // Later stages change a batch in place, so each series gets its own copy.
    private SourceBatch Take(SourceBatch batch, int column)
    {
        var rows = batch.Rows;
        var kept = _kept
            .Select(c => batch.Columns[c])
            .Select(cells => new ColumnBatch
            {
                Numbers = cells.Numbers?[..rows],
                Integers = cells.Integers?[..rows],
                Booleans = cells.Booleans?[..rows],
                Texts = cells.Texts?[..rows],
                Missing = cells.Missing?[..rows],
            });
        return batch with
        {
            Lines = batch.Lines?[..rows],
            Columns =
            [
                .. kept,
                new() { Texts = [.. Enumerable.Repeat(NameOf(column), rows)] },
                new()
                {
                    Numbers =
                    [
                        .. Enumerable
                            .Range(0, rows)
                            .Select(row => NumberOf(batch.Columns[column], column, row)),
                    ],
                },
            ],
        };
    }

    private double NumberOf(ColumnBatch cells, int column, int row) =>
        _table.Schema[column].Kind switch
        {
            ColumnKind.Number => cells.Numbers![row],
            // A column without any value is read as text.
            _ when cells.Missing?[row] is true
                    || (cells.Texts is { } texts && texts[row] is null) => double.NaN,
            ColumnKind.Integer => cells.Integers![row],
            var kind => throw new InvalidInputException(
                $"unpivot: expected numbers in '{NameOf(column)}', got {kind}."
            ),
        };

    private IEnumerable<int> Select(string names)
    {
        if (_table.Schema.Any(column => column.Name == names))
            return [Find(names)];
        if (names.Contains(','))
            return names.Split(',', StringSplitOptions.TrimEntries).SelectMany(Select);

        var ends = names.Split("..", 2).Select(Find).ToList();
        return Enumerable.Range(ends.Min(), ends.Max() - ends.Min() + 1);
    }

    private int Find(string name)
    {
        var position = _table.Schema.TakeWhile(column => column.Name != name).Count();
        return position < _table.Schema.Count
            ? position
            : throw new InvalidInputException(
                $"unpivot: column '{name}' was not found. Available columns: {List([.. Enumerable.Range(0, position)])}."
            );
    }

    private string NameOf(int column) => _table.Schema[column].Name;

    private string List(int[] columns) =>
        string.Join(", ", columns.Take(MaxListed).Select(c => $"'{NameOf(c)}'"))
        + (
            columns.Length > MaxListed
                ? Invariant($" and {columns.Length - MaxListed:N0} more")
                : ""
        );
}
