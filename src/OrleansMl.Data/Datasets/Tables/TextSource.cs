using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Data.Datasets.Tables.Cells;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>
/// Imports text files that share their columns. Inferences from the first rows hold until a row contradicts them;
/// <see cref="ReadAgainException"/> then restarts the import with a full scan.
/// </summary>
internal sealed class TextSource : IRowSource
{
    private readonly DatasetImportRequest _request;
    private readonly DataOptions _options;
    private readonly byte?[] _splits;
    private readonly TextTable _table;
    private readonly TableImportSummary _reading;
    private readonly int[] _kept;
    private readonly CellReader[] _cells;
    private long _bytesBefore;
    private TableFile? _file;

    /// <param name="isWhole">Whether to scan all rows first.</param>
    public TextSource(DatasetImportRequest request, DataOptions options, bool isWhole)
    {
        _request = request;
        _options = options;
        _splits = [.. request.Files.Select(f => GivenSplit.OfFile(f.Name, request.Splits))];
        var parent = request.AppendTo;
        _table = new TextTable(
            request.Files,
            request.Table,
            (parent?.Form ?? new()) with
            {
                Encoding = DatasetEncoding,
            },
            [
                .. parent?.Schema.Select(c => c.Name) ?? [],
                .. request.ColumnKinds.Keys,
                .. request.PersonalData.Actions.Keys,
            ],
            isWhole,
            options
        );
        CheckKinds();
        if ((request.Format ?? FileFormats.Of(request.Files[0])) is "csv")
            Layout = new TableOptions
            {
                Encoding = _table.Layout.Text.Name,
                Separator = SeparatorFinder.ToWords(_table.Layout.Separator),
            };
        // Joining an accent with its letter, or removing a space, would shift the offsets of spans.
        var hasSpans = _table.Names.Any(_table.HoldsSpans);
        var readings = _table
            .Names.Select((name, c) => WithSpelling(InStoredUnit(Decide(name, c), c), c, hasSpans))
            .ToArray();
        _kept = [.. Enumerable.Range(0, readings.Length).Where(c => !readings[c].IsLeftOut)];

        var pool = new TextPool();
        _cells =
        [
            .. readings.Select(r => new CellReader(
                r,
                _table.Missing,
                _table.QuotesMarkStrings,
                pool
            )),
        ];
        _reading = new TableImportSummary(_table, readings, _cells);
        Decisions =
            $"{_table.QuotesMarkStrings} {string.Join(' ', readings.Select(reading => reading.DescribeConversion()))}";
        Schema =
        [
            .. _kept.Select(c => new DatasetColumn
            {
                Name = _table.Names[c],
                Kind = readings[c].Kind,
                Shape = readings[c].Kind is ColumnKind.Tensor ? [TensorColumns.Variable] : [],
                TruthWords = readings[c].TruthWords,
                AcceptsPeriods = readings[c].Periods is not null,
                TimeZone =
                    readings[c].Kind is ColumnKind.Date
                        ? _table.GetEvidence(c).Offsets.FindZone()
                        : null,
                Unit = readings[c].Sign ?? readings[c].Unit,
                Annotations = _table.Layout.Foreign?.HoldsTaggedWords(_table.Names[c]) is true
                    ? ColumnAnnotations.TaggedWords
                    : null,
            }),
        ];
        BytesTotal = request.Files.Sum(f => new FileInfo(f.Path).Length);
    }

    public IReadOnlyList<DatasetColumn> Schema { get; }

    public bool ProvidesTestSplit => _splits.Contains(DatasetSplits.Test);

    public IReadOnlyCollection<string> SkippedColumns => _table.SkippedColumns;

    public long BytesTotal { get; }

    public long BytesRead => _bytesBefore + (_file?.FilePosition ?? 0);

    public IReadOnlyList<string> Reading => _reading.ToSentences();

    public TableOptions? Layout { get; }

    public string Decisions { get; }

    public TableOptions Form
    {
        get
        {
            var (mark, order) = _table.Decisions.Found;
            var before = _request.AppendTo?.Form;
            return new TableOptions
            {
                Encoding = _request.Table.Encoding ?? DatasetEncoding,
                DecimalMark = mark,
                DateOrder = order,
                LastYear = _request.Table.LastYear ?? before?.LastYear,
                Missing = _request.Table.Missing?.Union(before?.Missing ?? []).ToArray()
                    ?? before?.Missing,
                KeepWords = _request.Table.KeepWords ?? before?.KeepWords,
            };
        }
    }

    // The format csv takes every cell as it is written.
    private bool MayHaveGuards => _request.Format is null && _table.MayHaveGuards;

    private string? DatasetEncoding =>
        _request.DatasetEncoding ?? _request.AppendTo?.Form?.Encoding;

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken)
    {
        var buffer = new TableBuffer(Schema, TableBuffer.CapacityFor(Schema, _options));
        var lines = new long[buffer.Capacity];
        for (var f = 0; f < _request.Files.Count; f++)
        {
            var (file, places) = _table.Open(f);
            _file = file;
            using var closed = file;
            while (true)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var rows = Fill(buffer, lines, file, places, _request.Files[f].FirstLine);
                if (rows == 0)
                    break;
                _reading.Rows += rows;
                _reading.Last = Label(buffer.Columns, rows - 1, lines);
                yield return new SourceBatch(rows, buffer.Columns, _splits[f])
                {
                    Lines = lines,
                    File = file.Name,
                };
            }
            _table.RecordSkipped(file);
            _bytesBefore += file.FileLength;
            _file = null;
        }
        if (!_table.IsWhole && _cells.Any(c => c.IsMostlyNumeric))
            throw new ReadAgainException(
                "A column was first detected as text, but its values turned out to be numeric."
            );
        if (!_table.IsWhole && MayHaveGuards && _cells.Any(c => c.MisreadsGuards))
            throw new ReadAgainException(
                "The first rows did not show whether apostrophes escape formulas."
            );
    }

    public void Dispose() => _file?.Dispose();

    private int Fill(TableBuffer buffer, long[] lines, TableFile file, int[] places, long firstLine)
    {
        var rows = 0;
        var letters = 0L;
        while (rows < buffer.Capacity && letters < _options.MaxBytesPerBatch && file.Read())
        {
            if (file.Line < firstLine)
                continue;
            for (var c = 0; c < _kept.Length; c++)
            {
                var column = _kept[c];
                var place = places[column];
                var cell = place < 0 ? default : file[place];
                if (!_cells[column].TryStore(file, place, buffer.Columns[c], rows))
                    throw CreateError(file, cell, c);
                if (buffer.Columns[c].Tensors?[rows] is { } tensor)
                    letters += CheckSize(tensor, file, c);
                if (Schema[c].Kind != ColumnKind.Text)
                    continue;
                letters += cell.Length;
                if (cell.Length > _options.MaxTextLength)
                    throw new InvalidInputException(
                        Invariant(
                            $"{file.Name}, line {file.Line}, column '{Schema[c].Name}': expected at most {_options.MaxTextLength} characters (Data:{nameof(DataOptions.MaxTextLength)}), got {cell.Length}."
                        )
                    );
            }
            lines[rows++] = file.Line;
        }
        return rows;
    }

    private int CheckSize(TensorCell tensor, TableFile file, int column) =>
        tensor.ByteLength <= _options.MaxBytesPerValue
            ? tensor.ByteLength
            : throw new InvalidInputException(
                Invariant(
                    $"{file.Name}, line {file.Line}, column '{Schema[column].Name}': expected a tensor of at most {_options.MaxBytesPerValue} bytes (Data:{nameof(DataOptions.MaxBytesPerValue)}), got {tensor.ByteLength}."
                )
            );

    /// <summary>Returns how a column of lists is read; null for other columns. In CSV, a list may also be a text or tags, so it must be declared.</summary>
    private ColumnReading? DecideLists(string name)
    {
        var kind = _request.ColumnKinds.TryGetValue(name, out var requested)
            ? requested
            : _request.AppendTo?.Schema.FirstOrDefault(c => c.Name == name)?.Kind;
        if (kind is ColumnKind.Vector or ColumnKind.Tensor)
            return new() { Kind = ColumnKind.Tensor };

        if (
            kind is null
            && (_table.HoldsSpans(name) || _table.Layout.Foreign?.IsDerived(name) is true)
        )
            return new() { Kind = ColumnKind.Text, IsLeftOut = _request.AppendTo is not null };

        return kind is null && _table.Layout.Foreign?.HoldsTensors(name) is true
            ? new() { Kind = ColumnKind.Tensor, IsLeftOut = _request.AppendTo is not null }
            : null;
    }

    private ColumnReading InStoredUnit(ColumnReading reading, int column) =>
        _request.AppendTo?.Schema.FirstOrDefault(known => known.Name == _table.Names[column])
            is { } stored
            ? new ExpectedUnit(_table, stored, "the existing rows").Apply(reading, column)
            : reading;

    private bool HasStoredNa(string name) =>
        _request
            .AppendTo?.Statistics.SelectMany(split => split.Columns)
            .Any(column =>
                column.Column == name && column.Values.Any(count => count.Value == MissingWords.Na)
            )
            is true;

    // A row's label is its first string.
    private static (string? Label, long Line) Label(
        IReadOnlyList<ColumnBatch> columns,
        int row,
        long[] lines
    ) => (columns.FirstOrDefault(c => c.Texts is not null)?.Texts![row], lines[row]);

    // Pseudonyms are stored, so protected columns keep the spelling from which they were always computed.
    private ColumnReading WithSpelling(ColumnReading reading, int column, bool hasSpans)
    {
        var isExact =
            hasSpans
            || (
                !reading.IsProtected
                && (_table.Layout.HasRecords || _table.GetEvidence(column).HasFreeText)
            );
        return reading with
        {
            IsExact = isExact,
            KeepsNa =
                reading.Kind is ColumnKind.Text
                && _table.KeepsNa(column, HasStoredNa(_table.Names[column]) ? true : null),
            RemovesGuards = MayHaveGuards && _table.GetEvidence(column).HasGuards,
            KeepsSpaces = isExact && !_table.IsPadded,
            UtcOffset = _table.IsWhole ? null : _table.GetEvidence(column).Offsets.Only,
        };
    }

    private ColumnReading Decide(string name, int column)
    {
        // As text, a value keeps its leading zeros and cannot cause an error that quotes it.
        if (_request.PersonalData.Protects(name))
            return _table.Decisions.Decide(name, column, ColumnKind.Text) with
            {
                IsProtected = true,
            };
        if (DecideLists(name) is { } lists)
            return lists;
        if (_request.ColumnKinds.TryGetValue(name, out var requested))
            return _table.Decisions.Decide(name, column, ColumnText.PathsAsText(requested)) with
            {
                IsDeclared = true,
            };
        var known = _request.AppendTo?.Schema.FirstOrDefault(c =>
            c.Name == name && c.Kind is not ColumnKind.Image
        );
        var reading = _table.Decisions.Decide(
            name,
            column,
            known is null ? null : ColumnText.PathsAsText(known.Kind),
            mayWiden: true
        ) with
        {
            IsInherited = known is not null,
        };
        var evidence = _table.GetEvidence(column);
        // Among days, a month would pass for its first day.
        if (known is { AcceptsPeriods: false })
            reading = reading with { Periods = null };
        // A split by time needs an order, which periods have only as dates.
        if (
            known is null
            && reading.Kind is ColumnKind.Text
            && name == _request.Splits.Time
            && ColumnDecisions.FindPeriods(name, evidence) is not null
        )
            return _table.Decisions.Decide(name, column, ColumnKind.Date);

        var isEmpty = evidence.Values + evidence.Words == 0;
        var countsRows = column == 0 && reading.Kind == ColumnKind.Integer && evidence.CountsUp;
        return known is null && _table.IsUnnamed(column) && (isEmpty || countsRows)
            ? reading with
            {
                IsLeftOut = true,
            }
            : reading;
    }

    private Exception CreateError(TableFile file, ReadOnlySpan<char> cell, int column)
    {
        if (!_table.IsWhole)
            return new ReadAgainException(
                "A value does not match the column type inferred from the first rows."
            );
        var name = Schema[column].Name;
        var kind = Schema[column].Kind;
        var place = Invariant($"{file.Name}, line {file.Line}, column '{name}'");
        var text = CellPlace.Shorten(cell);
        if (_cells[_kept[column]].TensorProblem is { } problem)
            return new InvalidInputException(
                $"{place}: expected a list of numbers such as [1, 2, 3], got {problem}: '{text}'."
            );
        var isInfinite =
            InfiniteNumber.Is(cell)
            || (
                kind == ColumnKind.Number && cell.ContainsAny('e', 'E') && NumberText.IsNumber(cell)
            );
        if (isInfinite && kind is (ColumnKind.Number or ColumnKind.Integer))
            return new InvalidInputException(
                $"{place}: expected a finite number, got '{text}'. Leave the field empty if the value is missing, or set the import option missing='{text}' to treat such values as missing."
            );
        if (
            kind is ColumnKind.Number or ColumnKind.Integer
            && _cells[_kept[column]].LosesCode(cell)
        )
            return new InvalidInputException(
                $"{place}: the column holds numbers, so '{text}' would lose its {(cell[0] == '+' ? "plus sign" : "zeros")}. If it is a code, import all rows again (sync --full) with 'column {name}=text'. If it is a number, set 'column {name}={kind.ToString().ToLowerInvariant()}'."
            );
        if (Schema[column].Unit is { } unit && HasOtherUnit(cell, unit))
            return new InvalidInputException(
                $"{place}: expected a number in {unit}, like the column's others, got '{text}'. Write all its values in one unit, or import all rows with 'column {name}=text'."
            );
        if (_request.AppendTo is { } parent && !_request.ColumnKinds.ContainsKey(name))
        {
            var values = kind switch
            {
                ColumnKind.Boolean => "booleans",
                ColumnKind.Date => "dates",
                _ => "numbers",
            };
            if (parent.Schema.Any(stored => stored.Name == name))
                return new InvalidInputException(
                    $"{place}: this column of {parent.Id} holds {values}, but the file contains '{text}'. Convert the file's values to {values}, or import the file as a new dataset. If '{text}' means a missing value, set the import option missing='{text}'."
                );
        }
        var fits =
            kind == ColumnKind.Integer && NumberText.IsNumber(cell)
                ? ColumnKind.Number
                : ColumnKind.Text;
        return new InvalidInputException(
            $"{place}: the column is declared as {kind}, but contains the value '{text}'. Fix the value, treat it as missing with the import option missing='{text}', or set the column's kind to {fits}."
        );
    }

    private static bool HasOtherUnit(ReadOnlySpan<char> cell, string unit) =>
        NumberText.TryRead(cell, out var number)
            ? number.Sign is null
                ? unit == NumberText.Percent
                : number.Sign != unit
            : UnitText.TryPart(cell, out _, out var own) && !own.SequenceEqual(unit);

    private void CheckKinds()
    {
        foreach (var name in _request.ColumnKinds.Keys)
        {
            if (!_table.Names.Contains(name))
                throw new InvalidInputException(
                    $"{_request.Files[0].Name}: a type was specified for column '{name}', which was not found. Available columns: {string.Join(", ", _table.Names.Select(n => $"'{n}'"))}."
                );
        }
    }
}
