using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Validation;

/// <summary>
/// Decides which statistical differences block. Data that changes over time differs from its past in most months, so there a difference
/// blocks only with the signature of a fault. Data without any sign of time is expected to keep its distribution.
/// </summary>
internal sealed class DriftSeverity(
    IReadOnlyList<CheckedColumn> columns,
    RowCounts rows,
    RowCounts before,
    IReadOnlyList<ColumnDistance> distances
)
{
    // With more values, a column holds names or identifiers, which come and go.
    private const int ManyValues = 20;
    private const double MovedOn = 0.3;
    private const int MinRows = 20;
    private const int MaxListed = 5;

    /// <summary>Sets <see cref="DataAnomaly.Blocks"/> on the differences, and names the suspected fault in their text.</summary>
    public IEnumerable<DataAnomaly> Apply(IReadOnlyList<DataAnomaly> differences)
    {
        var drifts = differences.Count > 0 && Enumerable.Range(0, columns.Count).Any(ShowsTime);
        foreach (var difference in differences)
        {
            var index = columns
                .TakeWhile(column => column.Column.Name != difference.Column)
                .Count();
            if (FindFault(difference, index) is { } fault)
                yield return Explain(difference, index, fault) with
                {
                    Blocks = true,
                };
            else
                yield return difference with
                {
                    Blocks =
                        IsWritten(difference, columns[index])
                        || (!drifts && IsUnusual(difference, columns[index])),
                };
        }
    }

    private DataAnomaly Explain(DataAnomaly difference, int index, string fault)
    {
        if (
            difference.Kind is not AnomalyKind.Distribution
            || FindPlaceholder(index) is not { } placeholder
            || fault != DescribePlaceholder(placeholder)
        )
            return difference with { Text = $"{difference.Text}. {fault}" };

        // A few placeholders hardly change a distribution, so the drift's text and examples would point at harmless rows.
        var sample = rows.Sample;
        return difference with
        {
            Text =
                $"'{difference.Column}' contains {placeholder}, but was never negative before. {fault}",
            Examples = sample.Show(
                index,
                Enumerable.Range(0, sample.Rows).Where(row => sample[index][row] == placeholder)
            ),
        };
    }

    private double? FindPlaceholder(int index) =>
        columns[index].Statistics.Minimum >= 0
        && rows.CountsOf(index).Minimum is (-99 or -999 or -9_999 or -99_999) and var placeholder
            ? placeholder
            : null;

    private static string DescribePlaceholder(double placeholder) =>
        $"Is {placeholder} a placeholder for missing values?";

    private bool ShowsTime(int index)
    {
        var column = columns[index];
        var name = column.Column.Name;
        var hasMoved = distances.Any(distance =>
            distance.Column == name && distance.LInfinity > MovedOn
        );
        var isClock =
            column.Column.Kind is ColumnKind.Date
            || ColumnNameHints.IsCalendar(name)
            || ColumnNameHints.IsIdentifier(name);
        // A column with one value in each file labels the file.
        var isLabel = IsConstant(before.Sample, index) && IsConstant(rows.Sample, index);

        return (hasMoved && (isClock || isLabel))
            || TimeOrder.IsAutocorrelated(before.Sample, index)
            || TimeOrder.IsAutocorrelated(rows.Sample, index);
    }

    /// <summary>Whether the document asks for this comparison: by its own distances, or by <c>strict</c>, which also holds the earlier range and values.</summary>
    private static bool IsWritten(DataAnomaly difference, CheckedColumn column) =>
        difference.Kind switch
        {
            // The comparison has recorded whether the exceeded limit is one that the document sets.
            AnomalyKind.Distribution => difference.Blocks,
            AnomalyKind.Relation => false,
            _ => column.Expected.Strict,
        };

    /// <summary>New categories, new identifiers and a few new extremes are normal even in data that does not drift.</summary>
    private static bool IsUnusual(DataAnomaly difference, CheckedColumn column) =>
        difference.Kind switch
        {
            AnomalyKind.UnknownValues or AnomalyKind.Range => false,
            AnomalyKind.Distribution => !ColumnNameHints.IsIdentifier(column.Column.Name)
                && !(column.IsCategory && column.Statistics.Values.Count > ManyValues),
            _ => true,
        };

    private string? FindFault(DataAnomaly difference, int index)
    {
        var column = columns[index];
        if (!column.IsSingle || difference.Kind is AnomalyKind.Relation)
            return null;
        if (difference.Kind is AnomalyKind.MissingValues)
            return difference is { Figure: >= 0.9, Limit: < 0.5 } && rows.Rows >= MinRows
                ? "Was the column lost?"
                : null;
        if (column.IsCategory)
            return FindRenaming(index);
        if (column.Column.Kind is ColumnKind.Date)
            return 2 * rows.Far[index].Count < rows.Rows ? "Were these dates mistyped?" : null;
        if (
            ColumnNameHints.IsIdentifier(column.Column.Name)
            || ColumnNameHints.IsCalendar(column.Column.Name)
        )
            return null;

        var now = rows.Sample.Present(index);
        var earlier = before.Sample.Present(index);
        if (now.Length == 0 || earlier.Length == 0)
            return null;
        var conversion = UnitChange.Find(now, earlier);
        if (
            conversion is null
            && ColumnNameHints.IsTemperature(column.Column.Name)
            && FollowsDirectly()
        )
            conversion = UnitChange.FindTemperature(now, earlier);
        if (conversion is { } found)
            return $"The values {found.Describe()}: did the unit change?";
        if (HasMixedUnits(now, earlier))
            return "Some values are more than 10 times the previous maximum: are they in another unit?";
        if (FindPlaceholder(index) is { } placeholder)
            return DescribePlaceholder(placeholder);
        return IsStuck(index, now, earlier)
            ? $"Every value is {now[0]}: is the data source stuck?"
            : null;
    }

    /// <summary>Looks for categories that occurred in every earlier period and have been replaced by unknown ones.</summary>
    private string? FindRenaming(int index)
    {
        var column = columns[index];
        if (
            column.Column.Kind is not ColumnKind.Text
            || IsConstant(before.Sample, index)
            || ColumnNameHints.IsCalendar(column.Column.Name)
        )
            return null;

        var here = rows.CountsOf(index);
        var there = before.CountsOf(index);
        var periods = TimeOrder.SplitIntoPeriods(before.Sample.Present(index));
        var gone = Enumerable
            .Range(0, here.Bins.Count - 2)
            .Where(bin =>
                here.Bins[bin] == 0 && Array.TrueForAll(periods, period => period.Contains(bin))
            )
            .Where(bin =>
                TwoSampleTests.Of(there.Bins[bin], there.Count, 0, here.Count)
                < TwoSampleTests.FalseAlarmRate
            )
            .ToList();

        var lost = (double)gone.Sum(bin => there.Bins[bin]) / there.Count;
        var unknown = (double)here.Bins[^1] / here.Count;
        var minLost = column.Statistics.Values.Count > ManyValues ? 0.5 : 0.02;
        if (gone.Count == 0 || lost < minLost || unknown < lost / 2)
            return null;

        var names = string.Join(
            ", ",
            gone.Take(MaxListed).Select(bin => $"'{column.Profile.Label(bin)}'")
        );
        return gone.Count == 1
            ? $"{names} no longer occurs: was it renamed?"
            : $"{names}{(gone.Count > MaxListed ? " and others" : "")} no longer occur: were they renamed?";
    }

    /// <summary>Whether a date column shows that the new rows cover at most about a month, right after the earlier ones.</summary>
    private bool FollowsDirectly() =>
        Enumerable
            .Range(0, columns.Count)
            .Any(index =>
                columns[index].Column.Kind is ColumnKind.Date
                && (rows.CountsOf(index).Maximum - before.CountsOf(index).Maximum)
                    / TimeSpan.MicrosecondsPerDay
                    is > 0
                        and <= 35
            );

    private static bool HasMixedUnits(double[] now, double[] earlier)
    {
        // A column that is mostly 0, such as rainfall, has not shown its range yet.
        if (
            4 * earlier.Count(value => value == 0) > earlier.Length
            || earlier.Distinct().Count() < MinRows
        )
            return false;

        var limit = 10 * earlier.Max(Math.Abs);
        var far = Array.FindAll(now, value => Math.Abs(value) > limit);
        return far.Length >= 0.02 * now.Length && far.Distinct().Count() >= 3;
    }

    private bool IsStuck(int index, double[] now, double[] earlier)
    {
        if (
            now.Length < MinRows
            || !IsConstant(rows.Sample, index)
            || earlier.Distinct().Count() < MinRows
        )
            return false;

        // A value that is recorded once a day is constant in one day's rows.
        var isOneDay = Enumerable
            .Range(0, columns.Count)
            .Any(other =>
                columns[other].Column.Kind is ColumnKind.Date
                && rows.Sample.Sorted(other) is [var first, .., var last]
                && last - first < TimeSpan.MicrosecondsPerDay
            );
        var repeats = earlier.Zip(earlier.Skip(1)).Count(pair => pair.First == pair.Second);
        return !isOneDay && 4 * repeats < earlier.Length;
    }

    private static bool IsConstant(RowSample sample, int index) =>
        sample.Present(index).Distinct().Take(2).Count() == 1;
}
