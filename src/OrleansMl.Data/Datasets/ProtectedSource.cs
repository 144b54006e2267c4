using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets;

/// <summary>
/// Drops, pseudonymizes and redacts columns before anything else sees their values, and screens the other columns for personal data.
/// The caller disposes the underlying source.
/// </summary>
internal sealed class ProtectedSource : IRowSource
{
    private readonly IRowSource _source;
    private readonly SuppressedSource _rows;
    private readonly PersonalDataPlan _plan;
    private readonly int[] _kept;
    private readonly ColumnScreen?[] _screens;
    private readonly Pseudonymizer? _pseudonymizer;
    private readonly Dictionary<string, long> _redacted = [];
    private readonly Dictionary<string, long> _respelled = [];

    public ProtectedSource(IRowSource source, DatasetImportRequest request)
    {
        PersonalDataChecks.Check(request, source.Schema);
        _source = source;
        _plan = request.PersonalData;
        _rows = new(source, request.CreateFilter?.Invoke(source.Schema), request.AllowsEmpty);

        _kept =
        [
            .. Enumerable
                .Range(0, source.Schema.Count)
                .Where(c => _plan.ActionOf(source.Schema[c].Name) is not PersonalDataAction.Drop),
        ];
        Schema = [.. _kept.Select(c => source.Schema[c])];
        _screens =
        [
            .. Schema.Select(column =>
                _plan.ActionOf(column.Name) is null
                    ? new ColumnScreen(column, checksAllRows: false)
                    : null
            ),
        ];
        _pseudonymizer = _plan.NeedsKey ? new Pseudonymizer(_plan.Key) : null;
    }

    public IReadOnlyList<DatasetColumn> Schema { get; }

    public bool ProvidesTestSplit => _source.ProvidesTestSplit;

    public IReadOnlyCollection<string> SkippedColumns => _source.SkippedColumns;

    public long BytesTotal => _source.BytesTotal;

    public long BytesRead => _source.BytesRead;

    public TableOptions? Form => _source.Form;

    public TableOptions? Layout => _source.Layout;

    public string? Decisions => _source.Decisions;

    /// <summary>The columns that <see cref="Screen"/> flagged before this import, with their kinds.</summary>
    public IReadOnlyList<PersonalColumn> Screened { get; init; } = [];

    /// <summary>The treated and the flagged columns; complete when all rows are read.</summary>
    public IReadOnlyList<PersonalColumn> Columns =>
        [
            .. _source.Schema.Select(column => Treated(column.Name)).OfType<PersonalColumn>(),
            .. _screens.Select(screen => screen?.Conclude()).OfType<PersonalColumn>(),
        ];

    // The reader's notes quote cells and skipped lines.
    public IReadOnlyList<string> Reading =>
        [
            .. _plan.ProtectsAny ? _source.Reading.Select(PersonalText.Redact) : _source.Reading,
            .. PersonalDataNotes.Of(Columns, _redacted),
            .. _respelled.Select(column =>
                PersonalDataNotes.OfSpellings(column.Key, column.Value, _plan.HashesAsWritten)
            ),
            .. _rows.Notes(),
        ];

    /// <summary>Reads all rows of a source and returns the columns without an action that look like personal data.</summary>
    public static List<PersonalColumn> Screen(
        IRowSource source,
        PersonalDataPlan plan,
        CancellationToken cancellationToken
    )
    {
        var screens = source
            .Schema.Index()
            .Where(column => plan.ActionOf(column.Item.Name) is null)
            .ToDictionary(
                column => column.Index,
                column => new ColumnScreen(column.Item, checksAllRows: true)
            );
        foreach (var batch in source.ReadBatches(cancellationToken))
        foreach (var (column, screen) in screens)
            screen.Add(batch.Columns[column], batch.Rows);
        return [.. screens.Values.Select(screen => screen.Conclude()).OfType<PersonalColumn>()];
    }

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken)
    {
        foreach (var batch in _rows.ReadBatches(cancellationToken))
        {
            var columns = Array.ConvertAll(_kept, c => batch.Columns[c]);
            for (var c = 0; c < columns.Length; c++)
            {
                _screens[c]?.Add(columns[c], batch.Rows);
                if (_plan.Protects(Schema[c].Name))
                    Protect(Schema[c].Name, columns[c].Texts.AsSpan(0, batch.Rows));
            }
            yield return batch with
            {
                Columns = columns,
            };
        }
    }

    public void Dispose() => _pseudonymizer?.Dispose();

    private void Protect(string column, Span<string?> values)
    {
        var isRedacted = _plan.ActionOf(column) is PersonalDataAction.Redact;
        var decimalMark = FindDecimalMark();
        foreach (ref var value in values)
        {
            if (value is not { } original)
                continue;

            value = isRedacted
                ? PersonalText.Redact(original)
                : Pseudonymize(column, original, decimalMark);
            if (isRedacted && !ReferenceEquals(value, original))
                _redacted[column] = _redacted.GetValueOrDefault(column) + 1;
        }
    }

    private string Pseudonymize(string column, string value, char? decimalMark)
    {
        var normalized = IdentifierText.Normalize(value, decimalMark);
        if (!value.AsSpan().Trim().SequenceEqual(normalized))
            _respelled[column] = _respelled.GetValueOrDefault(column) + 1;
        return _pseudonymizer!.Replace(_plan.HashesAsWritten ? value : normalized);
    }

    // As for other columns, a comma-separated file implies a decimal point.
    private char? FindDecimalMark()
    {
        if (_source.Form?.DecimalMark is [var mark])
            return mark;
        return _source.Layout?.Separator == SeparatorFinder.ToWords(',') ? '.' : null;
    }

    private PersonalColumn? Treated(string name)
    {
        if (_plan.ActionOf(name) is not { } action)
            return null;

        var column = Screened.FirstOrDefault(flagged => flagged.Column == name)
            ?? new PersonalColumn { Column = name };
        return column with
        {
            Action = action,
            KeyProject = action is PersonalDataAction.Pseudonymize ? _plan.KeyProject : null,
            IsNormalized = action is PersonalDataAction.Pseudonymize && !_plan.HashesAsWritten,
        };
    }
}
