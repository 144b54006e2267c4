using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Reports.Performance.Slices;

/// <summary>
/// Finds weak slices among the conditions on one or two columns. Each of the two families gets half of the significance level, divided evenly
/// among all its conditions (Bonferroni), including the pairs that are not searched. After each find, the search repeats without its rows, so
/// that no slice is reported because it overlaps a weaker one.
/// </summary>
internal sealed class SliceSearch
{
    /// <summary>The probability of reporting any slice when the errors do not depend on the columns.</summary>
    public const double Significance = 0.01;

    public const int MinRows = 20;

    private const int MaxSlices = 5;

    /// <summary>Pairs are formed from the columns with the most evidence of their own.</summary>
    private const int MaxPairedColumns = 24;

    /// <summary>The number of leading candidates that are tested again with the dependence between rows.</summary>
    private const int MaxFinalists = 20;

    /// <summary>A bound is left out of a condition if it adds less evidence than the best of several arbitrary bounds typically does.</summary>
    private const double MinEvidenceOfBound = 3;

    private readonly IReadOnlyList<BinnedColumn> _columns;
    private readonly BinRange[][] _ranges;
    private readonly double _singles;
    private readonly double _pairs;

    public SliceSearch(IReadOnlyList<BinnedColumn> columns)
    {
        _columns = columns;
        _ranges = [.. columns.Select(UsefulRanges)];
        _singles = _ranges.Sum(ranges => (double)ranges.Length);
        _pairs = ((_singles * _singles) - _ranges.Sum(ranges => Math.Pow(ranges.Length, 2))) / 2;
    }

    /// <summary>The number of conditions that the correction accounts for.</summary>
    public double Conditions => _singles + _pairs;

    /// <summary>The columns that are not combined with others, and whose slices come after those of the others.</summary>
    public IReadOnlyCollection<BinnedColumn> Secondary { get; init; } = [];

    /// <summary>Returns the weak slices in the order in which they were found.</summary>
    /// <param name="errors">Each row's error.</param>
    /// <param name="dependence">The rows' entities, if the dataset has a group column.</param>
    /// <param name="stop">Cancels the search.</param>
    public List<WeakSlice> Find(double[] errors, RowDependence dependence, CancellationToken stop)
    {
        int[] all = [.. Enumerable.Range(0, errors.Length)];
        var remaining = all;
        List<WeakSlice> found = [];
        while (found.Count < MaxSlices && remaining.Length >= 2 * MinRows)
        {
            var test = new SliceTest(errors, remaining);
            var best = FindCandidates(test, remaining, stop)
                .Where(IsSignificant)
                .OrderBy(IsSecondary)
                .ThenBy(LogCorrectedP)
                .Take(MaxFinalists)
                .Select(slice =>
                    slice with
                    {
                        Evidence = test.Evidence(RowsOf(slice, remaining), dependence),
                    }
                )
                .Where(IsSignificant)
                .MinBy(slice => (IsSecondary(slice), LogCorrectedP(slice)));
            if (best is null)
                break;

            best = Simplify(best, slice => test.Evidence(RowsOf(slice, remaining), dependence));
            var condition = string.Join(
                " and ",
                best.Terms.Select(term => _columns[term.Column].Describe(term.Range))
            );
            found.Add(new WeakSlice(condition, RowsOf(best, all), Math.Exp(LogCorrectedP(best))));
            remaining = [.. remaining.Except(found[^1].Rows)];
        }
        return found;
    }

    /// <summary>Leaves out ranges that are too small, or that select the same rows as a narrower one.</summary>
    private static BinRange[] UsefulRanges(BinnedColumn column)
    {
        var counts = new int[column.Count];
        foreach (var bin in column.Bins)
            counts[bin]++;
        return
        [
            .. column
                .Ranges()
                .Where(range => counts[range.From] > 0 && counts[range.To - 1] > 0)
                .Where(range =>
                    counts[range.From..range.To].Sum() is var rows
                    && rows >= MinRows
                    && rows < column.Bins.Length
                ),
        ];
    }

    private bool IsSignificant(Candidate slice) => LogCorrectedP(slice) <= Math.Log(Significance);

    private bool IsSecondary(Candidate slice) =>
        Secondary.Contains(_columns[slice.Terms[0].Column]);

    private double LogCorrectedP(Candidate slice) =>
        Math.Log(2 * (slice.Terms.Length == 1 ? _singles : _pairs)) - slice.Evidence;

    private int[] RowsOf(Candidate slice, int[] rows) =>
        Array.FindAll(rows, row =>
            slice.Terms.All(term => term.Range.Contains(_columns[term.Column].Bins[row]))
        );

    /// <summary>Opens the bounds of ranges that only fit noise, as long as the slice stays significant.</summary>
    private Candidate Simplify(Candidate best, Func<Candidate, double> evidenceOf)
    {
        for (var index = 0; index < best.Terms.Length; index++)
        {
            var (column, (from, to)) = best.Terms[index];
            var bins = _columns[column].ValueBins;
            if (!_columns[column].IsOrdered || from == 0 || to >= bins)
                continue;

            var wider = new BinRange[] { new(0, to), new(from, bins) }
                .Select(range =>
                    best with
                    {
                        Terms =
                        [
                            .. best.Terms.Select(term =>
                                term.Column == column ? (column, range) : term
                            ),
                        ],
                    }
                )
                .Select(slice => slice with { Evidence = evidenceOf(slice) })
                .MaxBy(slice => slice.Evidence)!;
            if (wider.Evidence > best.Evidence - MinEvidenceOfBound && IsSignificant(wider))
                best = wider;
        }
        return best;
    }

    /// <summary>Returns the best condition of each column and of each searched pair.</summary>
    private List<Candidate> FindCandidates(SliceTest test, int[] rows, CancellationToken stop)
    {
        var singles = Enumerable
            .Range(0, _columns.Count)
            .Where(column => _ranges[column].Length > 0)
            .Select(column => (Column: column, Best: FindBest(test, rows, column, second: null)))
            .ToList();
        var paired = singles
            .Where(single => !Secondary.Contains(_columns[single.Column]))
            .OrderByDescending(single => single.Best?.Evidence ?? 0)
            .Take(MaxPairedColumns)
            .Select(single => single.Column)
            .Order()
            .ToList();

        var candidates = singles.ConvertAll(single => single.Best);
        foreach (var (index, first) in paired.Index())
        {
            stop.ThrowIfCancellationRequested();
            candidates.AddRange(
                paired.Skip(index + 1).Select(second => FindBest(test, rows, first, second))
            );
        }
        return [.. candidates.OfType<Candidate>()];
    }

    private Candidate? FindBest(SliceTest test, int[] rows, int first, int? second)
    {
        var other = second is { } column ? _columns[column] : null;
        var grid = new BinGrid(_columns[first], other, rows, test.Scores);
        var otherRanges = second is null ? [new BinRange(0, 1)] : _ranges[second.Value];

        // A pair that cannot be significant is of no use, whereas a single column's evidence also ranks it for pairing.
        var evidence = second is null ? 0 : Math.Log(2 * _pairs / Significance);
        Candidate? best = null;
        foreach (var range in _ranges[first])
        foreach (var otherRange in otherRanges)
        {
            var (count, sum) = grid.Sum(range, otherRange);
            if (count < MinRows || count > rows.Length - MinRows)
                continue;

            // The exact test costs far more than this estimate of it.
            var z = test.Z(count, sum);
            if (
                z <= 0
                || (z * z / 2) + 5 < evidence
                || test.Evidence(count, sum) is var exact && exact <= evidence
            )
                continue;

            evidence = exact;
            best = new Candidate(
                second is null ? [(first, range)] : [(first, range), (second.Value, otherRange)],
                exact
            );
        }
        return best;
    }

    private sealed record Candidate((int Column, BinRange Range)[] Terms, double Evidence);
}
