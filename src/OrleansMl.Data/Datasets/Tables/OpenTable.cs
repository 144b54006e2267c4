using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Data.Datasets.Parquet;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>
/// A text file read outside an import, where an invalid cell fails only its row. All rows are scanned first, since emitted predictions cannot
/// be retracted.
/// </summary>
internal sealed class OpenTable : ITable
{
    private readonly TextTable _table;
    private readonly TableRequest _request;
    private readonly DataOptions _limits;
    private readonly bool _isVerbatim;
    private readonly bool _keepsSpaces;
    private readonly List<string> _columnNotes = [];

    public OpenTable(TableRequest request, DataOptions limits)
    {
        _request = request;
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
            if (expected.Contains(name))
                reading = InTrainedUnit(reading, c);
            var column = new DatasetColumn { Name = name, Kind = reading.Kind };
            schema.Add(_table.GetEvidence(c).AreLists ? TensorColumns.Unmeasured(column) : column);
            if (reading is { Kind: not ColumnKind.Text, Note: { } note } && expected.Contains(name))
                _columnNotes.Add($"column '{name}': {note}");
        }
        Schema = schema;
    }

    public IReadOnlyList<DatasetColumn> Schema { get; }

    public IReadOnlyList<string> Reading => [.. _table.Notes(), .. _columnNotes];

    public IEnumerable<TableBatch> Read(
        IReadOnlyList<TableColumn> columns,
        CancellationToken cancellationToken
    )
    {
        var (file, all) = _table.Open(0);
        using var closed = file;
        var places = columns.Select(c => all[Find(file.Name, c.Name)]).ToArray();
        var hasGuards = columns.Select(c => HasGuards(Find(file.Name, c.Name))).ToArray();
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
                        buffer.Columns[c].Texts![rows] = pool.Get(
                            hasGuards[c] ? CsvText.RemoveGuard(cell) : cell,
                            _isVerbatim
                        );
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

    private ColumnReading InTrainedUnit(ColumnReading reading, int column) =>
        FindTrained(column) is { } trained
            ? new ExpectedUnit(_table, trained, "the training data")
            {
                IsTyped = _table.Layout.Foreign is ParquetTable,
            }.Apply(reading, column)
            : reading;

    private DatasetColumn? FindTrained(int column) =>
        _request.TrainingColumns.FirstOrDefault(known => known.Name == _table.Names[column]);

    // If the training data had missing values and the model lacks the category, NA was one of them.
    private bool? KnowsNa(int column)
    {
        var categories = _request.Categories?[_table.Names[column]] ?? [];
        if (categories.Contains(MissingWords.Na))
            return true;
        return categories.Any() && FindTrained(column) is { Nullable: true } ? false : null;
    }

    private bool HasGuards(int column) =>
        _request.Format is null && _table.MayHaveGuards && _table.GetEvidence(column).HasGuards;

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
        var place = Find(file, column.Name);
        var reading = InTrainedUnit(_table.Decisions.Decide(column.Name, place, kind), place) with
        {
            KeepsNa = _table.KeepsNa(place, KnowsNa(place)),
            RemovesGuards = HasGuards(place),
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
