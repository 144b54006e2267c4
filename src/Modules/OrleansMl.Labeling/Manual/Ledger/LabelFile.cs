using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Labeling;

namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>Reads a table of labels, whose rows are identified by <c>row_id</c> or by the labeling's key columns. Blocks: use it off the thread pool.</summary>
public sealed class LabelFile
{
    private const int MaxLines = 2_000_000;
    private const int MaxAnnotators = 5_000;
    private const int MaxAnnotatorLength = 200;

    private readonly ITable _table;
    private readonly LabelValidator _validator;
    private readonly LabelImportOptions _options;
    private readonly DatasetColumn[] _key = [];
    private readonly RepeatedKey? _repeatedKey;
    private readonly List<TableColumn> _columns = [];
    private readonly int _label;
    private readonly int _annotator;
    private readonly int _action;

    private readonly Dictionary<(RowId, string?), int> _places = [];
    private readonly List<LabelEdit> _edits = [];
    private readonly HashSet<int> _contradicted = [];
    private readonly HashSet<string> _annotators = [];
    private readonly Dictionary<string, (int Count, long FirstLine)> _omitted = [];

    /// <summary>Finds the columns of a file.</summary>
    /// <exception cref="InvalidInputException">The file has no column of labels, or none that identify rows.</exception>
    public LabelFile(
        ITable table,
        LabelingSnapshot labeling,
        IReadOnlyList<DatasetColumn> schema,
        LabelValidator validator,
        LabelImportOptions options
    )
    {
        ArgumentNullException.ThrowIfNull(labeling);
        ArgumentNullException.ThrowIfNull(options);
        _table = table;
        _validator = validator;
        _options = options;

        DatasetColumn[] key = [.. labeling.Key.Select(name => schema.First(c => c.Name == name))];
        if (Add(LabelColumns.Row) < 0)
            _key = AddKey(key);
        else if (
            Array.TrueForAll(key, c => c.Shape.Count == 0 && Has(LabelColumns.HeaderOf(c.Name)))
        )
            _repeatedKey = new RepeatedKey(
                key,
                Array.ConvertAll(key, column => Add(LabelColumns.HeaderOf(column.Name)))
            );

        string?[] names = options.Column is { } named
            ? [named]
            : [LabelColumns.Label, labeling.Label, labeling.KnownLabels];
        _label = Add(names.FirstOrDefault(Has));
        if (_label < 0)
            throw MissingColumn($"a column '{names[0]}' with the labels", "Name it with --column.");

        var isData = _key.Length > 0 && schema.Any(c => c.Name == LabelColumns.Annotator);
        _annotator = isData ? -1 : Add(LabelColumns.Annotator);
        _action = Add(LabelColumns.Action);
    }

    /// <summary>The lines that <see cref="Read"/> left out, and why.</summary>
    public IEnumerable<string> Notes =>
        _omitted.Select(lines =>
            $"{lines.Key}: {lines.Value.Count} (first at line {lines.Value.FirstLine})."
        );

    /// <summary>Returns the file's edits, at most one per row and person.</summary>
    /// <exception cref="InvalidInputException">A line names an unknown row, class or action, or its key and its row ID name different rows.</exception>
    public IReadOnlyList<LabelEdit> Read(CancellationToken cancellationToken)
    {
        var lines = 0;
        foreach (var batch in _table.Read(_columns, cancellationToken))
        {
            lines += batch.Rows;
            if (lines > MaxLines)
                throw new InvalidInputException(
                    $"{_options.File}: expected at most {MaxLines} rows, got more. Split the file."
                );

            var ids = FindRows(batch);
            for (var row = 0; row < batch.Rows; row++)
            {
                try
                {
                    ReadLine(batch, row, ids[row]);
                }
                catch (InvalidInputException error)
                {
                    throw new InvalidInputException(
                        $"{_options.File}, line {batch.Lines[row]}: {error.Message} Nothing was imported.",
                        error
                    );
                }
            }
        }
        return [.. _edits.Where((_, place) => !_contradicted.Contains(place))];
    }

    private bool Has(string? name) => _table.Schema.Any(column => column.Name == name);

    private int Add(string? name)
    {
        if (name is null || !Has(name))
            return -1;
        _columns.Add(new TableColumn(name, Kind: null));
        return _columns.Count - 1;
    }

    // Keys are parsed as an import parses them, so that 1,5 in a German file finds the row with 1.5.
    private DatasetColumn[] AddKey(DatasetColumn[] key)
    {
        if (key.FirstOrDefault(column => column.Shape.Count > 0 || !Has(column.Name)) is { } absent)
            throw MissingColumn(
                $"a column '{LabelColumns.Row}', or the key column '{absent.Name}'",
                "To get a file with the right columns, run 'oml labeling next --output' or 'oml labeling export'."
            );

        _columns.AddRange(key.Select(column => new TableColumn(column.Name, column.Kind)));
        return key;
    }

    private InvalidInputException MissingColumn(string expected, string fix) =>
        new(
            $"{_options.File}: expected {expected}, got {RowText.Shorten(string.Join(", ", _table.Schema.Select(c => $"'{c.Name}'")), 300)}. {fix}"
        );

    private RowId?[] FindRows(TableBatch batch)
    {
        var rows = Enumerable.Range(0, batch.Rows);
        if (_key.Length == 0)
            return [.. rows.Select(row => _validator.FindRow(Cell(batch, 0, row) ?? ""))];

        ColumnBatch[] values = [.. batch.Columns.Take(_key.Length)];
        var ids = RowId.Of(_key, values, batch.Rows);
        var unguarded = Array.TrueForAll(ids, _validator.Exists)
            ? ids
            : RowId.Of(_key, Array.ConvertAll(values, RemoveGuards), batch.Rows);

        RowId?[] found = [.. rows.Select(row => Existing(ids[row]) ?? Existing(unguarded[row]))];
        // An unreadable key looks like a missing value, and could match another row.
        foreach (var cell in batch.Unread)
            found[cell.Row] = null;
        return found;
    }

    private RowId? Existing(RowId id) => _validator.Exists(id) ? id : null;

    private static ColumnBatch RemoveGuards(ColumnBatch values) =>
        values with
        {
            Texts = values
                .Texts?.Select(text => text is null ? null : CsvText.RemoveGuard(text).ToString())
                .ToArray(),
        };

    private static string? Cell(TableBatch batch, int column, int row) =>
        column < 0 || string.IsNullOrWhiteSpace(batch.Columns[column].Texts![row])
            ? null
            : batch.Columns[column].Texts![row];

    private void ReadLine(TableBatch batch, int row, RowId? id)
    {
        var line = batch.Lines[row];
        var label = Cell(batch, _label, row);
        var action = ParseAction(Cell(batch, _action, row));
        if (label is null && action is LabelAction.Label or LabelAction.Decide)
        {
            Omit("Lines left out because their label is empty", line);
            return;
        }
        if (id is null && _options.SkipsUnknownRows)
        {
            Omit("Lines left out because their row is unknown", line);
            return;
        }

        if (id is { } known && _repeatedKey?.Check(batch, row, known, _validator) is false)
            Omit("Lines identified by row_id alone, because their key matches no row", line);

        var edit = _validator.ToEdit(
            id ?? throw _validator.UnknownRow(DescribeRow(batch, row)),
            ParseAnnotator(Cell(batch, _annotator, row)),
            action,
            label
        );
        var owner = action is LabelAction.Decide or LabelAction.Reopen ? null : edit.Annotator;
        if (_places.TryAdd((edit.Row, owner), _edits.Count))
            _edits.Add(edit);
        else if (_places[(edit.Row, owner)] is var place && _edits[place] == edit)
            Omit("Lines that repeat an earlier line", line);
        else if (_contradicted.Add(place))
            Omit(
                "Rows left out because the file has conflicting labels from the same annotator",
                line
            );
    }

    private string DescribeRow(TableBatch batch, int row)
    {
        if (_key.Length == 0)
            return Cell(batch, 0, row) ?? "";
        return batch.Unread.FirstOrDefault(cell => cell.Row == row)?.Text
            ?? string.Join(", ", _key.Select((c, i) => RowText.Of(c, batch.Columns[i], row)));
    }

    private static LabelAction ParseAction(string? text) =>
        text?.Trim().ToLowerInvariant() switch
        {
            null or "label" => LabelAction.Label,
            "skip" => LabelAction.Skip,
            "remove" => LabelAction.Remove,
            "decide" => LabelAction.Decide,
            "reopen" => LabelAction.Reopen,
            _ => throw LabelValidator.UnknownAction(text),
        };

    private string ParseAnnotator(string? text)
    {
        if (text is null)
            return _options.Caller;

        var name = CsvText.RemoveGuard(text.AsSpan().Trim()).ToString();
        if (_annotators.TryGetValue(name, out var same))
            return same;
        if (name.Length > MaxAnnotatorLength || name.Any(char.IsControl))
            throw new InvalidInputException(
                $"expected an annotator's name of at most {MaxAnnotatorLength} characters on one line, got '{RowText.Shorten(name, 40)}'."
            );
        if (_annotators.Count == MaxAnnotators)
            throw new InvalidInputException(
                $"expected at most {MaxAnnotators} annotators in one file, got more. Split the file."
            );

        _annotators.Add(name);
        return name;
    }

    private void Omit(string reason, long line)
    {
        var (count, first) = _omitted.GetValueOrDefault(reason, (0, line));
        _omitted[reason] = (count + 1, first);
    }
}
