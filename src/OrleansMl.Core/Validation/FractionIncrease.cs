namespace OrleansMl.Core.Validation;

/// <summary>Numbers of a kind whose share has grown in a way that ten bins hide.</summary>
/// <param name="Among">Of which numbers the share is taken, in words.</param>
/// <param name="What">The kind, in words.</param>
/// <param name="Holds">Whether a number is of it.</param>
/// <param name="Here">How many of the new ones are of it, and how many are not.</param>
/// <param name="There">The same before.</param>
internal sealed record FractionIncrease(
    string Among,
    string What,
    Func<double, bool> Holds,
    long[] Here,
    long[] There
)
{
    private const string All = "the values";

    // A smaller gap is a slow drift, which the bins and their limits judge.
    private const double LeastGap = 0.2;
    private const int Bounds = 8;

    public string Text =>
        $"{Share(Here) * 100:0.#} % of {Among} are {What}, previously {Share(There) * 100:0.#} %";

    private double Gap => Share(Here) - Share(There);

    private double ByChance => TwoSampleTests.Of(Here[0], Here.Sum(), There[0], There.Sum());

    /// <summary>Those that chance brings less often than <paramref name="alarm"/>, of sorted numbers.</summary>
    public static IEnumerable<FractionIncrease> Find(double[] here, double[] there, double alarm)
    {
        if (here.Length == 0 || there.Length == 0)
            return [];
        var counts = here.Concat(there)
            .CountBy(value => value)
            .OrderByDescending(pair => pair.Value)
            .ToList();
        // What stands in for a missing number is mostly 0; else it is among the most frequent ones.
        FractionIncrease[] first =
        [
            Single(0),
            Of(All, "not integers", value => !double.IsInteger(value), here, there),
        ];
        List<FractionIncrease> others = [.. counts.Take(3).Select(pair => Single(pair.Key))];
        // Where many rows have one value, all the rest shares a bin or two.
        var heap = counts[0].Value > (here.Length + there.Length) / 4 ? counts[0].Key : double.NaN;
        var among = double.IsNaN(heap) ? All : $"the values other than {heap}";
        var (now, before) = (
            Array.FindAll(here, value => value != heap),
            Array.FindAll(there, value => value != heap)
        );
        double[] rest = [.. now.Concat(before).Order()];
        for (var i = 1; i < Bounds && rest.Length > 0; i++)
        {
            var bound = rest[rest.Length * i / Bounds];
            FractionIncrease[] sides =
            [
                Of(
                    among,
                    $"above {bound:G6}",
                    value => value > bound && value != heap,
                    now,
                    before
                ),
                Of(
                    among,
                    $"at most {bound:G6}",
                    value => value <= bound && value != heap,
                    now,
                    before
                ),
            ];
            others.AddRange(sides.Where(side => side.Gap >= LeastGap));
        }
        return first
            .Where(share => share.ByChance < alarm)
            .Concat(others.Where(share => share.ByChance < alarm / Bounds))
            .OrderBy(share => share.ByChance);

        FractionIncrease Single(double one) =>
            Of(All, $"{one}", value => value == one, here, there);
    }

    private static FractionIncrease Of(
        string among,
        string what,
        Func<double, bool> holds,
        double[] here,
        double[] there
    )
    {
        var (now, before) = (here.Count(holds), there.Count(holds));
        return new(among, what, holds, [now, here.Length - now], [before, there.Length - before]);
    }

    private static double Share(long[] counts) => (double)counts[0] / counts.Sum();
}
