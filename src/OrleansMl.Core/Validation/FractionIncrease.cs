using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Validation;

/// <summary>A class of numbers whose frequency grew in a way that a ten-bin histogram hides.</summary>
/// <param name="Among">A description of the values that form the denominator.</param>
/// <param name="What">A description of the class.</param>
/// <param name="Holds">Tests whether a number is in the class.</param>
/// <param name="Here">The counts of new values inside and outside the class.</param>
/// <param name="There">The corresponding reference counts.</param>
internal sealed record FractionIncrease(
    string Among,
    string What,
    Func<double, bool> Holds,
    long[] Here,
    long[] There
)
{
    private const string All = "the values";

    // Smaller differences are gradual drift, which the histogram limits cover.
    private const double MinGap = 0.2;
    private const int Bounds = 8;

    public string Text =>
        $"{Share(Here) * 100:0.#} % of {Among} are {What}, previously {Share(There) * 100:0.#} %";

    private double Gap => Share(Here) - Share(There);

    private double PValue => TwoSampleTests.Of(Here[0], Here.Sum(), There[0], There.Sum());

    /// <summary>Finds increases with a p-value below <paramref name="alarm"/>. Both samples must be sorted.</summary>
    public static IEnumerable<FractionIncrease> Find(double[] here, double[] there, double alarm)
    {
        if (here.Length == 0 || there.Length == 0)
            return [];
        var counts = here.Concat(there)
            .CountBy(value => value)
            .OrderByDescending(pair => pair.Value)
            .ToList();
        // A missing-value sentinel is usually 0, or else one of the most frequent values.
        FractionIncrease[] first =
        [
            Single(0),
            Of(All, "not integers", value => !double.IsInteger(value), here, there),
        ];
        List<FractionIncrease> others = [.. counts.Take(3).Select(pair => Single(pair.Key))];
        // When one value dominates, all others fall into one or two bins.
        var heap = counts[0].Value > (here.Length + there.Length) / 4 ? counts[0].Key : double.NaN;
        var among = double.IsNaN(heap) ? All : $"the values other than {heap}";
        var now = Array.FindAll(here, value => value != heap);
        var before = Array.FindAll(there, value => value != heap);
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
            others.AddRange(sides.Where(side => side.Gap >= MinGap));
        }
        return first
            .Where(share => share.PValue < alarm)
            .Concat(others.Where(share => share.PValue < alarm / Bounds))
            .OrderBy(share => share.PValue);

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
        var now = here.Count(holds);
        var before = there.Count(holds);
        return new(among, what, holds, [now, here.Length - now], [before, there.Length - before]);
    }

    private static double Share(long[] counts) => (double)counts[0] / counts.Sum();
}
