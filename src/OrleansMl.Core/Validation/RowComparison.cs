using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Validation;

/// <summary>
/// Says in what new rows differ from those before, beyond what chance brings (<see cref="TwoSampleTests.FalseAlarmRate"/>), whatever their number.
/// </summary>
internal sealed class RowComparison(
    DataExpectations expected,
    IReadOnlyList<CheckedColumn> columns,
    RowCounts rows,
    RowCounts before
)
{
    private const int MaxListed = 5;

    // Smaller changes in the missing rate are negligible.
    private const double MinMissing = 0.01;

    // The reference rows cannot predict a column that has drifted further than this, as dates do.
    private const double MaxRelated = 0.3;

    // A column with more distinct values holds names or IDs, so new values are expected.
    private const int ManyValues = 20;

    // A category with this count is reliably frequent.
    private const int SteadyCount = 100;

    // A counter continues near its last value; a sorted column in another unit starts far above it.
    private const double LargestCounterJump = 4;

    private readonly WrittenChecks _written = new(expected, columns, rows, before.Rows);

    // Violations of the schema or of written expectations, and statistical differences, whose severity is decided last.
    private readonly List<DataAnomaly> _violations = [];
    private readonly List<DataAnomaly> _differences = [];
    private readonly List<ColumnDistance> _distances = [];
    private readonly List<string> _unchecked = [];
    private readonly IReadOnlyDictionary<string, ColumnStatistics> _statistics = rows.Statistics();

    // Only these columns can show a spurious increase in missing values.
    private readonly int _withMissingValues = rows
        .Missing.Zip(before.Missing)
        .Count(pair => pair.First.Count + pair.Second.Count > 0);

    /// <summary>Returns the anomalies, blocking ones first, and each column's distance from the earlier rows.</summary>
    public DataReport Compare()
    {
        _violations.AddRange(_written.CheckRows());
        List<int> sound = [];
        List<int> drifted = [];
        List<int> skipped = [];
        var relations = new ColumnRelations(columns, rows.Sample, before.Sample);
        for (var i = 0; i < columns.Count; i++)
        {
            var found = _violations.Count + _differences.Count;
            var measured = _distances.Count;
            CompareColumn(i, columns[i]);
            if (
                columns[i] is not { IsSingle: true, Expected.Moves: false }
                || _unchecked.Contains(columns[i].Column.Name)
            )
                continue;

            var isNear = _distances.ElementAtOrDefault(measured) is { LInfinity: < MaxRelated };
            if (isNear && _violations.Count + _differences.Count == found)
                sound.Add(i);
            else if (isNear && relations.KeepsSpread(i))
                drifted.Add(i);
            else if (columns[i].Column.Kind is not ColumnKind.Date)
                skipped.Add(i);
        }
        _differences.AddRange(relations.Compare(sound, drifted));

        // An absent column would inflate the duplicate count.
        if (
            Enumerable.Range(0, columns.Count).All(rows.IsCounted)
            && Repetitions.Find(rows, before) is { } repeated
        )
            _violations.Add(repeated with { Blocks = true });

        var judged = new DriftSeverity(expected, columns, rows, before, _distances).Apply(
            _differences,
            _violations.ConvertAll(violation => violation.Column)
        );
        var anomalies = _violations
            .Concat(judged.Anomalies)
            .Select(expected.WithSeverity)
            .OrderByDescending(anomaly => anomaly.Blocks);
        return new DataReport
        {
            Rows = rows.Rows,
            Anomalies = [.. anomalies],
            Columns = [.. _distances.Where(distance => !_unchecked.Contains(distance.Column))],
            DriftedColumns = judged.Drifted,
            UncheckedColumns = _unchecked,
            UncheckedRelations = expected.Block.Contains(AnomalyKind.Relation)
                ? [.. skipped.Select(index => columns[index].Column.Name)]
                : [],
        };
    }

    private void CompareColumn(int index, CheckedColumn column)
    {
        var name = column.Column.Name;
        if (rows.Find(index) is not { } own)
        {
            Add(AnomalyKind.MissingColumn, name, $"the column '{name}' is missing");
            return;
        }
        var statistics = _statistics.GetValueOrDefault(name);
        if (statistics is { Count: > 0 })
        {
            var kind = column.Expected.Kind ?? column.Column.Kind;
            if (!rows.IsCounted(index) || !IsAlike(kind, own.Kind))
            {
                Add(
                    AnomalyKind.Kind,
                    name,
                    $"'{name}' has values of kind {Word(own.Kind)}, expected {Word(kind)}",
                    examples: [.. statistics.Values.Take(MaxListed).Select(value => value.Value)]
                );
                return;
            }
        }

        _violations.AddRange(_written.CheckColumn(index, statistics));
        if (!rows.IsCounted(index))
            CompareMissing(index, column, rows.Rows, before.CountsOf(index));
        else if (column.Column.Kind is ColumnKind.ImageFile)
            CompareMissing(index, column, rows.Missing[index].Count, before.CountsOf(index));
        else if (column.IsSingle)
            CompareValues(index, column, statistics);
        else if (!column.Expected.Moves)
            CompareShapes(column, statistics);
    }

    private void CompareValues(int index, CheckedColumn column, ColumnStatistics? statistics)
    {
        var here = rows.CountsOf(index);
        var there = before.CountsOf(index);
        CompareMissing(index, column, here.Missing, there);
        if (here.Count == 0 || there.Count == 0)
            return;

        // Their distances are still computed, because identifiers that have moved on show that the rows are in time order.
        var isIdentifier =
            column.Expected.Unique && column.Column.Kind is ColumnKind.Integer or ColumnKind.Text;
        var isUnchecked = isIdentifier || column.Profile.IsFreeText();
        if (isUnchecked)
            _unchecked.Add(column.Column.Name);

        var moves =
            column.Expected.Moves
            || isIdentifier
            || column.Column.Kind is ColumnKind.Date
            || IsCounter(index, here, there);
        var isUnknown = !moves && CompareUnknown(index, column, statistics, here, there);
        var isSilent = isUnknown || moves || isUnchecked;
        var hasMoved =
            CompareBins(index, column, here, AsNewRows(column, there), isSilent)
            || (!moves && !column.IsCategory && CompareShares(index, column.Column.Name));
        if (
            !column.IsCategory
            && (!hasMoved || column.Expected.Strict)
            && rows.Violations[index].OutOfRange.Count == 0
        )
            CompareRange(index, column, there, moves);
    }

    /// <summary>Whether a column never decreased in the earlier rows and continues from where they ended.</summary>
    private bool IsCounter(int index, FeatureCounts here, FeatureCounts there) =>
        !columns[index].IsCategory
        && before.Rising[index]
        && before.Rows > MaxListed
        && there.Minimum < there.Maximum
        && here.Minimum >= there.Maximum
        && (here.Minimum <= LargestCounterJump * there.Maximum || there.Maximum <= 0);

    private void CompareMissing(int index, CheckedColumn column, long missing, FeatureCounts there)
    {
        var share = (double)missing / rows.Rows;
        var shareBefore = (double)there.Missing / before.Rows;
        if (
            column.Expected.Missing is null
            && share > shareBefore + (column.Expected.Strict ? 0 : MinMissing)
            && (
                column.Expected.Strict
                || TwoSampleTests.Of(missing, rows.Rows, there.Missing, before.Rows)
                    * Math.Max(1, _withMissingValues)
                    < TwoSampleTests.FalseAlarmRate
            )
        )
            Add(
                AnomalyKind.MissingValues,
                column.Column.Name,
                $"'{column.Column.Name}' is missing in {Count(missing)} of {Count(rows.Rows)} rows ({Percent(share)}), previously {Percent(shareBefore)}",
                share,
                shareBefore,
                rows.Missing[index].Examples
            );
    }

    /// <summary>Reports strings that never occurred before and are now too frequent to have been merely rare.</summary>
    private bool CompareUnknown(
        int index,
        CheckedColumn column,
        ColumnStatistics? statistics,
        FeatureCounts here,
        FeatureCounts there
    )
    {
        if (!column.IsCategory || statistics is null)
            return false;
        var name = column.Column.Name;
        var unknown = statistics
            .Values.Where(value =>
                !column.Knows(value.Value)
                && (
                    column.Expected.Strict
                    || IsSignificant(
                        value.Count,
                        here.Count,
                        0,
                        there.Count,
                        statistics.Values.Count
                    )
                )
            )
            .ToList();
        if (unknown.Count == 0)
            return false;

        Add(
            AnomalyKind.UnknownValues,
            name,
            $"'{name}' has new values: {string.Join(", ", unknown.Take(MaxListed).Select(Named))}",
            unknown.Sum(value => value.Count),
            0,
            [
                .. unknown
                    .Take(MaxListed)
                    .Select(value => rows.Unknown.GetValueOrDefault((index, value.Value)))
                    .OfType<string>(),
            ]
        );
        return true;
    }

    /// <summary>Records a column's distance from the reference and returns true if it is an anomaly.</summary>
    private bool CompareBins(
        int index,
        CheckedColumn column,
        FeatureCounts here,
        FeatureCounts there,
        bool isTold
    )
    {
        if (here.Bins.Count == 0)
            return false;
        var name = column.Column.Name;
        var distance = Distance(name, here.Bins, there.Bins);
        _distances.Add(distance);
        if (
            isTold
            || expected.Distances.FindExceeded(distance)
                is not var (measure, statistic, limit, isWritten)
        )
            return false;
        var tests =
            2 * (column.IsCategory ? Math.Max(2, column.Statistics.Values.Count) : here.Bins.Count);
        // If sampling noise decided which categories got a bin, the bin for all others is expected to grow.
        var others =
            column.IsCategory && there.Bins is [.., < SteadyCount, _, _] ? here.Bins.Count - 2 : -1;
        var changed = Enumerable
            .Range(0, here.Bins.Count)
            .Any(bin =>
                bin != others
                && (
                    IsSignificant(here.Bins[bin], here.Count, there.Bins[bin], there.Count, tests)
                    || IsSignificant(
                        there.Bins[bin],
                        there.Count,
                        here.Bins[bin],
                        here.Count,
                        tests
                    )
                )
            );
        if (!changed)
            return false;
        Add(
            AnomalyKind.Distribution,
            name,
            $"{Spread(name, measure, statistic, limit)}: {ChangeText.Of(column, here, there)}",
            statistic,
            limit,
            rows.Binned[index][ChangeText.FindMostIncreasedBin(here, there)].Examples,
            blocks: isWritten
        );
        return true;
    }

    /// <summary>Applies the Good-Turing correction to the reference counts: unseen values are expected as often as singletons occurred.</summary>
    private static FeatureCounts AsNewRows(CheckedColumn column, FeatureCounts there)
    {
        if (!column.IsCategory || column.Statistics.Values.Count <= ManyValues)
            return there;
        long[] bins = [.. there.Bins];
        foreach (var value in column.Statistics.Values.Where(value => value.Count == 1))
        {
            bins[column.Profile.BinOf(value.Value)]--;
            bins[column.Profile.CategoriesComplete ? ^1 : ^2]++;
        }
        return there with { Bins = bins };
    }

    /// <summary>Checks numbers at a finer resolution than the histogram. Returns true on an anomaly.</summary>
    private bool CompareShares(int index, string name)
    {
        var sample = rows.Sample;
        foreach (
            var grown in FractionIncrease.Find(
                sample.Sorted(index),
                before.Sample.Sorted(index),
                TwoSampleTests.FalseAlarmRate / columns.Count
            )
        )
        {
            var exceeded = expected.Distances.FindExceeded(Distance(name, grown.Here, grown.There));
            if (exceeded is not var (measure, statistic, limit, isWritten))
                continue;
            Add(
                AnomalyKind.Distribution,
                name,
                $"{Spread(name, measure, statistic, limit)}: {grown.Text}",
                statistic,
                limit,
                sample.Show(
                    index,
                    Enumerable
                        .Range(0, sample.Rows)
                        .Where(row =>
                            sample[index][row] is not double.NaN and var value && grown.Holds(value)
                        )
                ),
                blocks: isWritten
            );
            return true;
        }
        return false;
    }

    private void CompareRange(int index, CheckedColumn column, FeatureCounts there, bool moves)
    {
        var beyond = rows.Beyond[index];
        var far = rows.Far[index];
        var isBeyond = !moves && IsTooMany(column, beyond.Count, before.Beyond[index].Count);
        if (!isBeyond && (far.Count == 0 || (moves && column.Column.Kind is not ColumnKind.Date)))
            return;
        var reported = isBeyond ? beyond : far;
        Add(
            AnomalyKind.Range,
            column.Column.Name,
            $"'{column.Column.Name}' has {Count(reported.Count)} values {ChangeText.Range(column, there)}",
            reported.Count,
            0,
            reported.Examples
        );
    }

    /// <summary>Compares the element distributions of images or vectors, using their statistics.</summary>
    private void CompareShapes(CheckedColumn column, ColumnStatistics? statistics)
    {
        if (statistics is not { Quantiles.Count: > 0 } || column.Statistics.Quantiles.Count == 0)
            return;
        var (here, there) = DistributionDistances.Cut(
            statistics.Quantiles,
            column.Statistics.Quantiles
        );
        var distance = Distance(column.Column.Name, here, there);
        _distances.Add(distance);
        // A row's elements are correlated, so a count-based significance test is invalid. The overall divergence is stable.
        if (distance.JensenShannonDivergence <= expected.Distances.JensenShannon)
            return;
        Add(
            AnomalyKind.Distribution,
            column.Column.Name,
            $"the distribution of the elements of '{column.Column.Name}' changed (Jensen-Shannon divergence {distance.JensenShannonDivergence:0.###}, limit {expected.Distances.JensenShannon:0.###}): mean {statistics.Mean:G4}, previously {column.Statistics.Mean:G4}",
            distance.JensenShannonDivergence,
            expected.Distances.JensenShannon,
            blocks: expected.Distances.IsJensenShannonWritten
        );
    }

    private bool IsTooMany(CheckedColumn column, long there, long earlier) =>
        there > 0
        && (column.Expected.Strict || IsSignificant(there, rows.Rows, earlier, before.Rows));

    private bool IsSignificant(
        long there,
        long all,
        long earlier,
        long allEarlier,
        int tests = 1
    ) =>
        TwoSampleTests.Of(there, all, earlier, allEarlier) * tests * columns.Count
        < TwoSampleTests.FalseAlarmRate;

    private static ColumnDistance Distance<T>(
        string column,
        IReadOnlyList<T> here,
        IReadOnlyList<T> there
    )
        where T : System.Numerics.INumber<T> =>
        new()
        {
            Column = column,
            LInfinity = DistributionDistances.Chebyshev(here, there),
            JensenShannonDivergence = DistributionDistances.JensenShannonDivergence(here, there),
            Psi = DistributionDistances.PopulationStability(here, there),
        };

    private void Add(
        AnomalyKind kind,
        string? column,
        string text,
        double? statistic = null,
        double? limit = null,
        IReadOnlyList<string>? examples = null,
        bool blocks = true
    ) =>
        (kind is AnomalyKind.MissingColumn or AnomalyKind.Kind ? _violations : _differences).Add(
            new DataAnomaly
            {
                Blocks = blocks,
                Kind = kind,
                Column = column,
                Text = text,
                Figure = statistic,
                Limit = limit,
                Examples = examples ?? [],
            }
        );

    // Integers and floats are interchangeable, and categories are read as strings whatever their type.
    private static bool IsAlike(ColumnKind expected, ColumnKind got) =>
        expected == got
        || (expected, got) is (ColumnKind.Image, ColumnKind.ImageFile)
        || expected is ColumnKind.Text or ColumnKind.Boolean
        || (expected, got)
            is (ColumnKind.Number or ColumnKind.Integer, ColumnKind.Number or ColumnKind.Integer);

    private static string Spread(string name, string measure, double statistic, double limit) =>
        $"the distribution of '{name}' changed ({measure} {statistic:0.###}, limit {limit:0.###})";

    private static string Word(ColumnKind kind) => Documents.Declarations.Write($"{kind}");

    private static string Named(ValueCount value) => $"'{value.Value}' {Count(value.Count)} times";

    private static string Count(long count) => $"{count:#,0}";

    private static string Percent(double share) => $"{share * 100:0.#} %";
}
