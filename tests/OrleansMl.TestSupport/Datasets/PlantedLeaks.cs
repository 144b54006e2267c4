using System.Globalization;

namespace OrleansMl.TestSupport.Datasets;

/// <summary>Derives columns from a target that leak it in different ways. The columns are CSV cells, one for each row.</summary>
public static class PlantedLeaks
{
    /// <summary>The prefix of the planted columns' names.</summary>
    public const string Prefix = "leak_";

    private static readonly DateTime Start = new(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    /// <summary>Returns the leaks of class labels by column name.</summary>
    public static IReadOnlyDictionary<string, string[]> OfClasses(
        IReadOnlyList<string> labels,
        int seed
    )
    {
        var random = new Random(seed);
        var bySize = labels
            .CountBy(label => label)
            .OrderByDescending(label => label.Value)
            .Select(label => label.Key)
            .ToList();
        var codes = labels.Select(label => bySize.IndexOf(label)).ToList();
        // The rarer of two classes, or the second largest of many.
        const int Marked = 1;

        return Columns(
            codes,
            ("noisy_copy", code => $"{code + (0.15 * Normal(random))}"),
            ("non_monotone", code =>
                $"{(code + 1 + (0.5 * random.NextDouble())) * (random.Next(2) == 0 ? -1 : 1)}"
            ),
            ("recoded", code => $"group {(char)('Z' - code)}"),
            ("recoded_with_errors", code =>
                $"k{(random.NextDouble() < 0.005 ? random.Next(bySize.Count) : code)}"
            ),
            ("amount_of_one_class", code =>
                $"{(code == Marked && random.NextDouble() < 0.7 ? random.Next(1, 500) : 0)}"
            ),
            ("missing_for_one_class", code => code == Marked ? "" : $"{random.NextDouble()}"),
            ("date", code => Day((code * 100) + random.Next(90))),
            ("weekday", code => Day((7 * random.Next(50)) + (code % 7) + (code / 7 * 700))),
            ("text", code =>
                $"ticket {random.Next()} was closed as outcome{code} by agent {random.Next(9)}"
            ),
            ("sorted_serial", Serial(codes))
        );
    }

    /// <summary>Returns the leaks of a numeric target by column name.</summary>
    public static IReadOnlyDictionary<string, string[]> OfNumbers(
        IReadOnlyList<double> values,
        int seed
    )
    {
        var random = new Random(seed);
        var sorted = values.Order().ToList();
        var (mean, median) = (values.Average(), sorted[sorted.Count / 2]);
        var deviation = Math.Sqrt(values.Average(value => (value - mean) * (value - mean)));

        return Columns(
            values,
            ("noisy_copy", value => $"{value + (0.1 * deviation * Normal(random))}"),
            ("monotone", value => $"{-Math.Log(1 + value - sorted[0])}"),
            ("non_monotone", value => $"{Math.Pow(value - median, 2)}"),
            ("band", value => $"band {(char)('A' + (4 * Fraction(value)))}"),
            ("partial_copy", value => random.Next(2) == 0 ? "" : $"{value * 1.19}"),
            ("missing_when_high", value => value > median ? "" : $"{random.NextDouble()}"),
            ("date", value => Day((int)(1_000 * Fraction(value)))),
            ("text", value => $"sold for {value:0.00} to customer {random.Next()}"),
            ("sorted_serial", Serial(values))
        );

        double Fraction(double value) => (double)sorted.BinarySearch(value) / sorted.Count;
    }

    private static Dictionary<string, string[]> Columns<T>(
        IReadOnlyList<T> targets,
        params (string Name, Func<T, string> Cell)[] leaks
    ) =>
        leaks.ToDictionary(leak => Prefix + leak.Name, leak => targets.Select(leak.Cell).ToArray());

    /// <summary>Numbers the rows as a table that was sorted by its target would.</summary>
    private static Func<T, string> Serial<T>(IReadOnlyList<T> targets)
        where T : notnull
    {
        var next = targets
            .Order()
            .Index()
            .DistinctBy(row => row.Item)
            .ToDictionary(row => row.Item, row => row.Index);
        return target => $"{next[target]++}";
    }

    private static string Day(int days) =>
        Start.AddDays(days).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private static double Normal(Random random) =>
        Math.Sqrt(-2 * Math.Log(1 - random.NextDouble()))
        * Math.Cos(2 * Math.PI * random.NextDouble());
}
