using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>
/// A text file read outside an import, where an invalid cell fails only its row. All rows are scanned first, since emitted predictions cannot
/// be retracted.
/// </summary>
internal sealed class OpenTable : ITable
{
    private readonly TextTable _table;
    private readonly DataOptions _limits;
    private readonly bool _isVerbatim;
    private readonly bool _keepsSpaces;
    private readonly List<string> _columnNotes = [];
    private readonly List<string> _warnings = [];

    public OpenTable(TableRequest request, DataOptions limits)
    {
        _limits = limits;
        _isVerbatim = request.IsVerbatim;
        _keepsSpaces = request.KeepsSpaces;
        _table = new TextTable(
            [request.File],
            request.Options,
            before: request.Inherited,
            request.ExpectedNames,
            isWhole: true,
            limits,
            layout => Adjust(layout, request)
        );

        var expected = request.ExpectedNames.ToHashSet();
        List<DatasetColumn> schema = [];
        foreach (var (c, name) in _table.Names.Index())
        {
            var reading = Guess(name, c);
            var column = new DatasetColumn { Name = name, Kind = reading.Kind };
            schema.Add(_table.GetEvidence(c).AreLists ? TensorColumns.Unmeasured(column) : column);
            if (reading is { Kind: not ColumnKind.Text, Note: { } note } && expected.Contains(name))
                _columnNotes.Add($"column '{name}': {note}");
            if (expected.Contains(name) && FindUnitWarning(request, name, c) is { } warning)
                _warnings.Add(warning);
        }
        Schema = schema;
    }

    public IReadOnlyList<DatasetColumn> Schema { get; }

    public IReadOnlyList<string> Reading => [.. _warnings, .. _table.Notes(), .. _columnNotes];

    public IEnumerable<TableBatch> Read(
        IReadOnlyList<TableColumn> columns,
        CancellationToken cancellationToken
    )
    {
        var (file, all) = _table.Open(0);
        using var closed = file;
        var places = columns.Select(c => all[Find(file.Name, c.Name)]).ToArray();
        var pool = new TextPool();
        var cells = columns.Select(c => Reader(file.Name, c, pool)).ToArray();
        DatasetColumn[] schema =
        [
            .. columns.Select(c => new DatasetColumn
            {
                Name = c.Name,
                Kind = c.Kind ?? ColumnKind.Text,
            }),
        ];
        var buffer = new TableBuffer(schema, TableBuffer.CapacityFor(schema, _limits));
        var lines = new long[buffer.Capacity];
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var unread = new List<UnreadCell>();
            var rows = 0;
            for (
                var letters = 0L;
                rows < buffer.Capacity && letters < _limits.MaxBytesPerBatch && file.Read();
                rows++
            )
            {
                lines[rows] = file.Line;
                for (var c = 0; c < columns.Count; c++)
                {
                    var cell = file[places[c]];
                    letters += cell.Length;
                    if (cells[c] is not { } reader)
                        buffer.Columns[c].Texts![rows] = pool.Get(cell, _isVerbatim);
                    else if (!reader.TryStore(file, places[c], buffer.Columns[c], rows))
                        unread.Add(
                            new UnreadCell(
                                rows,
                                columns[c].Name,
                                CellPlace.Shorten(cell),
                                columns[c].Kind!.Value
                            )
                        );
                }
            }
            if (rows == 0)
                yield break;
            yield return new TableBatch(rows, lines, buffer.Columns, unread);
        }
    }

    public void Dispose() { }

    // A workbook's empty rows are mostly formatted cells below the table.
    private static TableLayout Adjust(TableLayout layout, TableRequest request) =>
        layout with
        {
            KeepsEmptyRows = request.KeepsAllRows && (layout.HasRecords || layout.Foreign is null),
            KeepsTotals = request.KeepsAllRows && layout.HasRecords,
            IsVerbatim = request.IsVerbatim && layout.HasRecords,
        };

    private string? FindUnitWarning(TableRequest request, string name, int column)
    {
        var trained = request.TrainingColumns.FirstOrDefault(known => known.Name == name);
        if (trained is not (null or { Kind: ColumnKind.Number or ColumnKind.Integer }))
            return null;

        var evidence = _table.GetEvidence(column);
        // Parquet numbers cannot carry a unit, so its absence says nothing about their scale.
        if (
            trained?.Unit is not null
            && UnitWarnings.FindOtherUnit(evidence, trained) is ""
            && FileFormats.Of(request.File) == "parquet"
        )
            return null;
        return UnitWarnings.Find(
            name,
            evidence,
            trained is { Unit: null } ? trained with { Unit = "" } : trained,
            "the training data"
        );
    }

    // Defer ambiguity errors until the column is actually read.
    private ColumnReading Guess(string name, int column)
    {
        try
        {
            return _table.Decisions.Decide(name, column, set: null);
        }
        catch (InvalidInputException)
        {
            return new ColumnReading { Kind = ColumnKind.Text };
        }
    }

    private CellReader? Reader(string file, TableColumn column, TextPool pool)
    {
        if (column.Kind is not { } kind)
            return null;
        if (kind is ColumnKind.Image or ColumnKind.ImageFile or ColumnKind.Vector)
            throw new InvalidInputException(
                $"{file}, column '{column.Name}': kind {kind} is not supported for text files."
            );
        var reading = _table.Decisions.Decide(column.Name, Find(file, column.Name), kind) with
        {
            IsExact = _isVerbatim,
            KeepsSpaces = _keepsSpaces && !_table.IsPadded,
            AcceptsBooleans = true,
        };
        return new CellReader(reading, _table.Missing, _table.QuotesMarkStrings, pool);
    }

    private int Find(string file, string name)
    {
        for (var c = 0; c < _table.Names.Count; c++)
            if (_table.Names[c] == name)
                return c;
        throw new InvalidInputException(
            $"{file}: column '{name}' was not found. Available columns: {string.Join(", ", _table.Names.Select(n => $"'{n}'"))}."
        );
    }
}
