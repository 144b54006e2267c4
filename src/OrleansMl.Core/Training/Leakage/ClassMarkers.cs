namespace OrleansMl.Core.Training.Leakage;

/// <summary>
/// Finds a value, or missingness, that occurs in one class only: a refund amount that only customers who complained have. Such an
/// input need not determine every row's class, so its skill can be moderate. Legitimate inputs have exceptions; a marker has none.
/// </summary>
internal static class ClassMarkers
{
    private const int MinMarkedRows = 8;

    /// <summary>In a small table, a measurement's most frequent value can fall into one class by itself.</summary>
    private const int MinRowsOfOrdinaryValue = 30;

    /// <summary>The other classes would have this many marked rows if the marker were unrelated to the class.</summary>
    private const double MinExpectedExceptions = 30;

    /// <summary>The fraction of its class that one ordinary value must mark: an island may well be home to only one species.</summary>
    private const double MinValueCoverage = 0.5;

    /// <summary>The fraction of its class that a filled-in or a missing cell must mark.</summary>
    private const double MinFilledCoverage = 0.2;

    /// <summary>Low-risk segments often contain no row of a rarer class, so ordinary values cannot mark a larger class than this.</summary>
    private const double MaxClassFraction = 0.55;

    /// <summary>Of many classes, a small one is often defined by one attribute. A class is tested if it has this fraction of the rows, or <see cref="LargeClassRows"/>.</summary>
    private const double LargeClassFraction = 0.1;

    private const int LargeClassRows = 50;

    /// <summary>Returns the evidence as the predicate of a sentence about the input; null if there is none.</summary>
    public static string? Find(InputView input, SampledTarget target)
    {
        var rows = target.Rows;
        var classes = target.Outcome.Slots;
        var values = input.Values;
        var classRows = rows.CountBy(row => classes[row]).ToDictionary();
        var valueRows = rows.CountBy(row => values[row]).ToDictionary();
        if (classRows.Count < 2)
            return null;

        var totalWeight = rows.Sum(row => target.Outcome.Weights[row]);
        foreach (var members in rows.GroupBy(row => classes[row]))
        {
            var count = classRows[members.Key];
            if (
                classRows.Count > 2
                && count < Math.Min(LargeClassRows, LargeClassFraction * rows.Length)
            )
                continue;

            var others = rows.Length - count;
            var isMajority =
                members.Sum(row => target.Outcome.Weights[row]) > MaxClassFraction * totalWeight;
            var outsider = rows.First(row => classes[row] != members.Key);
            foreach (var marker in Markers(input, [.. members], valueRows, outsider, others))
            {
                var coverage = (double)marker.Rows / count;
                if (
                    marker.Rows < MinMarkedRows
                    || coverage < marker.MinCoverage
                    || coverage * others < MinExpectedExceptions
                    || (isMajority && !marker.IsMissingness)
                )
                    continue;

                return $"{marker.Condition} only where the target '{target.Column.Name}' is {target.Format(members.First())}: this holds in {marker.Rows:N0} of the {count:N0} rows of that class, and in none of the {others:N0} rows of other classes";
            }
        }
        return null;
    }

    /// <summary>Lists the conditions that only rows of one class meet.</summary>
    private static IEnumerable<Marker> Markers(
        InputView input,
        int[] members,
        Dictionary<double, int> valueRows,
        int outsider,
        int others
    )
    {
        var values = input.Values;
        var memberRows = members.CountBy(row => values[row]).ToDictionary();

        // All other classes have one default value.
        var usual = values[outsider];
        var usualMembers = memberRows.GetValueOrDefault(usual);
        if (valueRows[usual] - usualMembers == others)
        {
            var condition = double.IsNaN(usual)
                ? "has a value"
                : $"is not {input.Format(outsider)}";
            yield return new Marker(
                condition,
                members.Length - usualMembers,
                MinFilledCoverage,
                double.IsNaN(usual)
            );
        }

        foreach (
            var (value, count) in memberRows.Where(value =>
                value.Value >= MinMarkedRows && value.Value == valueRows[value.Key]
            )
        )
        {
            if (double.IsNaN(value))
                yield return new Marker(
                    "is missing",
                    count,
                    MinFilledCoverage,
                    IsMissingness: true
                );
            else if (count >= MinRowsOfOrdinaryValue)
                yield return new Marker(
                    $"is {input.Format(Array.IndexOf(values, value))}",
                    count,
                    MinValueCoverage,
                    IsMissingness: false
                );
        }
    }

    private sealed record Marker(
        string Condition,
        int Rows,
        double MinCoverage,
        bool IsMissingness
    );
}
