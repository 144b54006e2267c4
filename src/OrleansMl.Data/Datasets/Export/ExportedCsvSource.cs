using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Parsing;
using OrleansMl.Data.Datasets.Tables;
using OrleansMl.Data.Datasets.Tables.Cells;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Export;

/// <summary>
/// Reads a file of <see cref="CsvExportWriter"/> back without the guesses that other CSV files need: a quoted cell is a string, whatever it
/// contains. A first pass finds the column types.
/// </summary>
internal sealed class ExportedCsvSource : IRowSource
{
    /// <summary>The name of the import format.</summary>
    public const string Format = "exported-csv";

    private readonly DatasetSourceFile _file;
    private readonly DataOptions _options;
    private readonly string? _encoding;
    private DecodedText? _text;

    public ExportedCsvSource(DatasetImportRequest request, DataOptions options)
    {
        if (
            request.Files is not [var file]
            || request.Table with { Encoding = null } != new TableOptions()
        )
            throw new InvalidInputException(
                $"Dataset '{request.Name}': the format '{Format}' requires exactly one file and does not accept table options such as 'separator'."
            );

        _file = file;
        _options = options;
        _encoding = request.Table.Encoding;
        BytesTotal = new FileInfo(file.Path).Length;
        Schema = FindSchema(request);
    }

    public IReadOnlyList<DatasetColumn> Schema { get; }

    public bool ProvidesTestSplit => false;

    public long BytesTotal { get; }

    public long BytesRead => _text?.FilePosition ?? 0;

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken)
    {
        var buffer = new TableBuffer(Schema, TableBuffer.CapacityFor(Schema, _options));
        var lines = new long[buffer.Capacity];
        using var records = Open();
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var rows = 0;
            var letters = 0L;
            while (rows < buffer.Capacity && letters < _options.MaxBytesPerBatch && records.Read())
            {
                for (var i = 0; i < Schema.Count; i++)
                {
                    letters += records[i].Length;
                    if (!TryStore(records, i, buffer.Columns[i], rows))
                        throw new InvalidInputException(
                            Invariant(
                                $"{_file.Name}, line {records.Line}, column '{Schema[i].Name}': expected a value of type {Schema[i].Kind}, got '{CellPlace.Shorten(records[i])}'. Values must be written the way 'oml dataset export' writes them. To import this file as ordinary CSV instead, use the format 'csv'."
                            )
                        );
                }
                lines[rows++] = records.Line;
            }

            if (rows == 0)
                yield break;
            yield return new SourceBatch(rows, buffer.Columns) { Lines = lines, File = _file.Name };
        }
    }

    public void Dispose() => _text?.Dispose();

    /// <summary>Opens the file with its header as the current record.</summary>
    private RecordReader Open()
    {
        _text = new DecodedText(_file, FileEncoding.Of(_file, _encoding));
        var records = new RecordReader(_text, _file.Name, ',', _options.MaxRecordLength)
        {
            IsVerbatim = true,
        };
        records.Read();
        return records;
    }

    private DatasetColumn[] FindSchema(DatasetImportRequest request)
    {
        using var records = Open();
        var names = new string[records.Count];
        for (var i = 0; i < names.Length; i++)
            names[i] = CsvText.RemoveGuard(records[i]).ToString();
        if (names.Distinct().Count() < names.Length || request.ColumnKinds.Keys.Except(names).Any())
            throw new InvalidInputException(
                $"{_file.Name}: the header '{CellPlace.Shorten(string.Join(',', names))}' is invalid. Either it repeats a column name, or you specified a type for a column that is not in the header."
            );

        var kinds = new ColumnKind?[names.Length];
        var words = Array.ConvertAll(names, _ => new string?[2]);
        while (records.Read())
        {
            if (records.Count != names.Length)
                throw new InvalidInputException(
                    Invariant(
                        $"{_file.Name}, line {records.Line}: expected {names.Length} fields as in the header, got {records.Count}."
                    )
                );

            for (var i = 0; i < names.Length; i++)
            {
                if (IsMissing(records, i))
                    continue;
                kinds[i] ??= KindOf(records[i], records.IsQuoted(i));
                if (
                    kinds[i] is ColumnKind.Boolean
                    && BooleanWords.TryParse(records[i], out var flag)
                )
                    words[i][flag ? 1 : 0] ??= records[i].ToString();
            }
        }
        return [.. names.Select((name, i) => Describe(request, name, kinds[i], words[i]))];
    }

    private static DatasetColumn Describe(
        DatasetImportRequest request,
        string name,
        ColumnKind? found,
        string?[] words
    )
    {
        if (request.PersonalData.Protects(name))
            return new DatasetColumn { Name = name, Kind = ColumnKind.Text };

        var known = request.AppendTo?.Schema.FirstOrDefault(column => column.Name == name)?.Kind;
        var kind = request.ColumnKinds.TryGetValue(name, out var set) ? set : found ?? known;
        return new DatasetColumn
        {
            Name = name,
            Kind = kind is { } given && ColumnText.IsScalar(given) ? given : ColumnKind.Text,
            TruthWords = words is [{ } no, { } yes and not "true"] ? [no, yes] : [],
        };
    }

    private static bool IsMissing(RecordReader records, int column) =>
        !records.IsQuoted(column) && records[column] is "" or CsvExportWriter.MissingMark;

    private static ColumnKind KindOf(ReadOnlySpan<char> cell, bool isQuoted)
    {
        if (isQuoted)
            return ColumnKind.Text;
        if (long.TryParse(cell, CultureInfo.InvariantCulture, out _))
            return ColumnKind.Integer;
        if (double.TryParse(cell, CultureInfo.InvariantCulture, out _))
            return ColumnKind.Number;
        return DatasetDates.TryParse(cell, out _) ? ColumnKind.Date : ColumnKind.Boolean;
    }

    private bool TryStore(RecordReader records, int column, ColumnBatch values, int row)
    {
        var cell = records[column];
        var isMissing = IsMissing(records, column);
        values.Missing?[row] = isMissing;
        values.Texts?[row] = isMissing ? null : CsvText.RemoveGuard(cell).ToString();
        values.Numbers?[row] = double.NaN;

        return isMissing
            || Schema[column].Kind switch
            {
                ColumnKind.Text => values.Texts![row]!.Length <= _options.MaxTextLength,
                ColumnKind.Integer => long.TryParse(
                    cell,
                    NumberStyles.AllowLeadingSign,
                    CultureInfo.InvariantCulture,
                    out values.Integers![row]
                ),
                ColumnKind.Number => double.TryParse(
                    cell,
                    NumberStyles.Float,
                    CultureInfo.InvariantCulture,
                    out values.Numbers![row]
                ) && double.IsFinite(values.Numbers[row]),
                ColumnKind.Date => DatasetDates.TryParse(cell, out values.Integers![row]),
                _ => BooleanWords.TryParse(cell, out values.Booleans![row]),
            };
    }
}
