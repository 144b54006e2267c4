using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Browsing;

/// <summary>Turns collected values into a profile, as categories or as a histogram.</summary>
internal static class ColumnProfiler
{
    private const int MaxCategories = 50;
    private const int MaxNumberCategories = 5;
    private const int MinFreeTextRows = 50;

    // Larger integers are not exact as doubles.
    private const double MaxExact = 1L << 53;

    /// <summary>Profiles groups whose columns have comparable types.</summary>
    public static ColumnProfile Profile(IReadOnlyList<ColumnValues> groups)
    {
        var column = groups[^1].Column;
        var categories = CountCategories(groups);
        var measure = column.Kind switch
        {
            _ when categories is not null => ProfileMeasure.Category,
            ColumnKind.Text or ColumnKind.Tensor => ProfileMeasure.Length,
            ColumnKind.Image or ColumnKind.Vector => ProfileMeasure.Mean,
            _ => ProfileMeasure.Value,
        };
        return new ColumnProfile(
            column,
            measure,
            categories ?? GroupedHistogram.Of(groups),
            [.. groups.Select(group => Summarize(group, measure))]
        );
    }

    /// <summary>Returns the most frequent values, or null if a histogram describes the column better.</summary>
    private static List<ProfileBin>? CountCategories(IReadOnlyList<ColumnValues> groups)
    {
        if (groups.All(group => group.Count == 0))
            return [];

        return groups[^1].Column.Kind switch
        {
            ColumnKind.Text when IsFreeText(groups.MaxBy(group => group.Count)!) => null,
            ColumnKind.Text or ColumnKind.Boolean => CountTexts(groups),
            ColumnKind.Image or ColumnKind.Vector or ColumnKind.Tensor => null,
            ColumnKind.ImageFile => [],
            _ => CountFewNumbers(groups),
        };
    }

    private static bool IsFreeText(ColumnValues values)
    {
        var repeated = values.Categories.Values.Where(count => count > 1).Sum();
        return (values.IsTruncated || values.Count >= MinFreeTextRows)
            && repeated < values.Count / 4.0;
    }

    // Ordered by the largest fraction in any group, so that a category that only one group has is among the first.
    private static List<ProfileBin> CountTexts(IReadOnlyList<ColumnValues> groups) =>
        [
            .. groups
                .SelectMany(group => group.Categories.Keys)
                .Distinct()
                .Select(value => new ProfileBin(
                    value,
                    [.. groups.Select(group => group.Categories.GetValueOrDefault(value))]
                ))
                .OrderByDescending(bin =>
                    bin.Counts.Zip(groups, (count, group) =>
                            (double)count / Math.Max(1, group.Count)
                        )
                        .Max()
                )
                .ThenBy(bin => bin.Label, StringComparer.Ordinal)
                .Take(MaxCategories),
        ];

    private static List<ProfileBin>? CountFewNumbers(IReadOnlyList<ColumnValues> groups)
    {
        var values = groups
            .SelectMany(group => group.Distinct(MaxNumberCategories + 1))
            .Distinct()
            .Order()
            .ToList();
        if (
            values.Count > MaxNumberCategories
            || values.Exists(value => Math.Abs(value) >= MaxExact)
        )
            return null;

        return values.ConvertAll(value => new ProfileBin(
            groups[^1].Column.Kind is ColumnKind.Date
                ? DatasetDates.Format((long)value)
                : value.ToString(CultureInfo.InvariantCulture),
            [
                .. groups.Select(group =>
                    (long)group.CountBelow(Math.BitIncrement(value)) - group.CountBelow(value)
                ),
            ]
        ));
    }

    private static GroupSummary Summarize(ColumnValues values, ProfileMeasure measure)
    {
        var isWord = values.Column.Kind is ColumnKind.Text or ColumnKind.Boolean;
        int? distinct = isWord && !values.IsTruncated ? values.Categories.Count : null;
        if (
            values.Count == 0
            || values.Column.Kind is ColumnKind.ImageFile
            || (isWord && measure is ProfileMeasure.Category)
        )
            return new GroupSummary(values.Count, values.Missing, [], null, null, distinct);

        var moments = default(Moments);
        foreach (var number in values.Sorted)
            moments.Add(number);
        return new GroupSummary(
            values.Count,
            values.Missing,
            [.. Enumerable.Range(0, 5).Select(quarter => Interpolate(values, quarter / 4.0))],
            moments.Mean,
            moments.StandardDeviation,
            distinct
        );
    }

    // Linear interpolation between neighbors, so that the quartiles are those of pandas and NumPy.
    private static double Interpolate(ColumnValues values, double fraction)
    {
        var position = fraction * (values.Count - 1);
        var below = values.Sorted[(int)position];
        var above = values.Sorted[(int)Math.Ceiling(position)];
        return below == above ? below : double.Lerp(below, above, position % 1);
    }
}
