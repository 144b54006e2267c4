using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Data.Datasets.Lakes;
using OrleansMl.Data.Datasets.Tables.Cells;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Inspects text files that share their columns before reading them: detects each layout, then gathers type evidence from the first rows or all rows.</summary>
internal sealed class TextTable
{
    private readonly IReadOnlyList<DatasetSourceFile> _files;
    private readonly TableLayout[] _layouts;
    private readonly int[][] _places;
    private readonly ColumnTypeEvidence[] _evidence;
    private readonly DataOptions _limits;
    private readonly SortedDictionary<string, List<string>> _skipped = new(StringComparer.Ordinal);
    private readonly List<string> _encodingNotes = [];
    private readonly int _widest;
    private bool _hasUnquoted;

    /// <param name="before">The options of the version being appended to.</param>
    /// <param name="expected">The expected column names.</param>
    /// <param name="isWhole">Whether to scan all rows. Otherwise <see cref="ReadAgainException"/> signals that the first rows were insufficient.</param>
    /// <param name="adjust">Changes each file's layout before its rows are read; null: none is changed.</param>
    public TextTable(
        IReadOnlyList<DatasetSourceFile> files,
        TableOptions options,
        TableOptions? before,
        IReadOnlyList<string> expected,
        bool isWhole,
        DataOptions limits,
        Func<TableLayout, TableLayout>? adjust = null
    )
    {
        _files = files;
        _limits = limits;
        IsWhole = isWhole;
        Missing = MissingWords.Of(options, before, limits);
        _layouts = [.. files.Select(FindLayout)];
        SkippedColumns = _layouts.SelectMany(l => l.Foreign?.SkippedColumns ?? []).ToHashSet();

        // A column that only some files can provide would have false missing values for the others.
        foreach (var (i, file) in files.Index())
        {
            if (_layouts[i].Names.OfType<string>().Any(SkippedColumns.Contains))
                _layouts[i] = FindLayout(file with { SkippedColumns = SkippedColumns });
        }
        if (adjust is not null)
            _layouts = [.. _layouts.Select(adjust)];
        _widest = ColumnUnion.FindWidest(
            files,
            _layouts.Select(l => l.Names.Count(n => n is not null))
        );
        Names = Union();
        _places = [.. _layouts.Select(Places)];
        _evidence = [.. Names.Select(_ => new ColumnTypeEvidence())];
        CollectEvidence();
        Decisions = new ColumnDecisions(
            _evidence,
            options,
            before,
            _layouts[0].Separator == NumberText.Comma,
            IsWhole,
            limits.Time.GetUtcNow().Year
        );

        TableLayout FindLayout(DatasetSourceFile file) =>
            LayoutFinder.Find(file, WithEncoding(file, options, before), expected, limits);
    }

    /// <inheritdoc cref="IRowSource.SkippedColumns"/>
    public IReadOnlyCollection<string> SkippedColumns { get; }

    /// <summary>Whether the evidence covers all rows.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>The first file's column names, plus generated names such as <c>column_3</c> for unnamed columns of any file.</summary>
    public IReadOnlyList<string> Names { get; }

    public MissingWords Missing { get; }

    public ColumnDecisions Decisions { get; }

    /// <summary>Whether only strings are quoted.</summary>
    public bool QuotesMarkStrings => _hasUnquoted || Layout.HasRecords;

    /// <summary>Whether the files put spaces around their cells, so that these are not part of the values.</summary>
    public bool IsPadded { get; private set; }

    public TableLayout Layout => _layouts[0];

    public ColumnTypeEvidence GetEvidence(int column) => _evidence[column];

    /// <summary>Whether the files could be our own CSV files, which escape formulas with an apostrophe.</summary>
    public bool MayHaveGuards =>
        Array.TrueForAll(_layouts, layout => layout is { Foreign: null, Separator: ',' });

    /// <summary>Returns whether an unquoted NA in a text column is a value, such as Namibia, instead of a missing one.</summary>
    /// <param name="isKnown">Whether the rows that the files must match have that value; null if they do not decide it.</param>
    public bool KeepsNa(int column, bool? isKnown)
    {
        var evidence = _evidence[column];
        // R quotes every string, so its unquoted NA is none.
        if (
            !Missing.IsNaOpen
            || (QuotesMarkStrings && evidence is { Values: > 0, HasUnquoted: false })
        )
            return false;

        if (isKnown is { } known)
            return known;

        // If the file marks the missing values of other columns with NA, only the column's name can say otherwise.
        return evidence.AreAbbreviations
            && (
                ColumnHeaders.IsPlace(Names[column])
                || (
                    evidence is { Values: > 0, HaveTwoLetters: true }
                    && !Array.Exists(_evidence, other =>
                        other is { HasNa: true, AreAbbreviations: false }
                    )
                )
            );
    }

    /// <summary>Returns whether a column holds lists of spans in any file.</summary>
    public bool HoldsSpans(string name) =>
        _evidence.Where((_, c) => Names[c] == name).Any(evidence => evidence.HasSpans)
        || Array.Exists(_layouts, layout => layout.Foreign?.HoldsSpans(name) is true);

    /// <summary>Opens a file and returns the index of each of <see cref="Names"/> in it; -1 for a column that it lacks.</summary>
    public (TableFile File, int[] Places) Open(int file) =>
        (new TableFile(_files[file], _layouts[file], _limits), _places[file]);

    /// <summary>Whether a column has no name in the files.</summary>
    public bool IsUnnamed(int column) =>
        _layouts[_widest].Names.Count <= column || _layouts[_widest].Names[column] is null;

    /// <summary>Records what was skipped once a file is fully read.</summary>
    public void RecordSkipped(TableFile file) => _skipped[file.Name] = [.. DescribeSkipped(file)];

    /// <summary>Lists everything that the layouts skip or assume.</summary>
    public IEnumerable<string> Notes() =>
        _encodingNotes
            .Concat(
                _layouts.SelectMany(
                    (l, i) => l.Notes.Select(n => _files.Count == 1 ? n : $"{_files[i].Name}: {n}")
                )
            )
            .Concat(
                _skipped.SelectMany(file =>
                    file.Value.Select(note => _files.Count == 1 ? note : $"{file.Key}: {note}")
                )
            )
            .Concat(DescribeAbsent());

    private static IEnumerable<string> DescribeSkipped(TableFile file)
    {
        if (file.SumsLine > 0)
            yield return Invariant(
                $"line {file.SumsLine} is a totals row and was skipped, along with all lines after it"
            );

        if (file.RepeatedHeaders is (> 0 and var headers, var first))
            yield return headers == 1
                ? Invariant($"line {first} repeats the header and was skipped")
                : Invariant(
                    $"{headers} lines repeat the header and were skipped, the first on line {first}"
                );

        var (count, line) = file.SkippedRows;
        if (count == 1)
            yield return Invariant($"line {line} has no values and was skipped");
        else if (count > 1)
            yield return Invariant(
                $"{count} rows have no values and were skipped, the first on line {line}"
            );
    }

    private static string NameOf(TableLayout layout, int column) =>
        layout.Names[column] ?? Invariant($"column_{column + 1}");

    /// <summary>The caller's encoding is always obeyed. The dataset's applies only to files that are not UTF-8.</summary>
    private TableOptions WithEncoding(
        DatasetSourceFile file,
        TableOptions options,
        TableOptions? before
    )
    {
        if ((options.Encoding ?? before?.Encoding) is not { } encoding)
            return options;
        if (!Utf8Files.WouldBeMisread(file, encoding))
            return options with { Encoding = encoding };

        // One note is enough, and leaves space for the others.
        if (_encodingNotes.Count == 0)
            _encodingNotes.Add(
                options.Encoding is null
                    ? $"{file.Name} is UTF-8, so the dataset's encoding {encoding} was not applied to it"
                    : $"warning: {file.Name} looks like UTF-8, but was read as {encoding} because of the option 'encoding'; check its letters"
            );
        return options;
    }

    private IEnumerable<string> DescribeAbsent()
    {
        foreach (var (column, name) in Names.Index().Where(name => !IsUnnamed(name.Index)))
        {
            if (_files.Where((_, f) => _places[f][column] < 0).ToList() is [_, ..] lacking)
                yield return ColumnUnion.Describe(name, lacking);
        }
    }

    private List<string> Union()
    {
        var first = _layouts[_widest];
        List<string> names = [.. first.Names.Select((_, i) => NameOf(first, i))];
        for (var f = 0; f < _layouts.Length; f++)
        for (var c = 0; c < _layouts[f].Names.Count; c++)
        {
            var name = NameOf(_layouts[f], c);
            if (names.Contains(name))
                continue;
            if (_layouts[f].Names[c] is not null)
                throw new InvalidInputException(
                    $"{_files[f].Name}: this file has a column '{name}', but {_files[_widest].Name} does not. All files must have the same columns."
                );
            names.Add(name);
        }
        if (names.Count > _limits.MaxColumns)
            throw new InvalidInputException(
                Invariant(
                    $"{_files[0].Name}: expected at most {_limits.MaxColumns} columns (Data:{nameof(DataOptions.MaxColumns)}), got {names.Count}."
                )
            );
        return names;
    }

    private int[] Places(TableLayout layout, int file)
    {
        var places = new Dictionary<string, int>();
        for (var c = 0; c < layout.Names.Count; c++)
            places.TryAdd(NameOf(layout, c), c);
        return
        [
            .. Names.Select(
                (name, c) =>
                    places.TryGetValue(name, out var place) ? place
                    : IsUnnamed(c) || ColumnUnion.Applies(_files) ? -1
                    : throw new InvalidInputException(
                        $"{_files[file].Name}: column '{name}' is missing, but is present in {_files[0].Name}. All files must have the same columns."
                    )
            ),
        ];
    }

    private void CollectEvidence()
    {
        var left = IsWhole ? long.MaxValue : _limits.InferenceRows;
        for (var f = 0; f < _files.Count; f++)
        {
            var (file, places) = Open(f);
            using (file)
            {
                while (file.Read())
                {
                    if (left-- == 0)
                        return;
                    Add(file, places);
                }
                RecordSkipped(file);
            }
        }
        // The sample covered all rows.
        IsWhole = true;
    }

    private void Add(TableFile file, int[] places)
    {
        for (var c = 0; c < places.Length; c++)
        {
            if (places[c] < 0)
                continue;
            var cell = file[places[c]];
            _hasUnquoted |= !cell.IsEmpty && !file.IsQuoted(places[c]);
            IsPadded =
                IsPadded
                || file.HasPaddedHeader
                || (
                    file.IsIndented(places[c])
                    && (file.IsQuoted(places[c]) || NumberText.IsNumber(cell))
                );
            _evidence[c].Add(cell, file.IsQuoted(places[c]), file, Missing);
        }
    }
}
