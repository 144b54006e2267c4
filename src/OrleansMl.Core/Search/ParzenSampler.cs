using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Search;

/// <summary>
/// Thinks of values where good ones were dense and others weren't: the tree-structured Parzen estimator of Bergstra et al. (2011), a key at a
/// time.
/// </summary>
internal static class ParzenSampler
{
    /// <summary>Trials before which nothing is known.</summary>
    public const int Beginning = 8;

    // Few candidates and wide bells: more of either and it never looks away from the first good place (measured on a sum of three keys).
    private const int Candidates = 8;
    private const double GoodShare = 0.25;
    private const double Narrowest = 0.1;
    private const double Breadth = 0.6;

    /// <summary>Values for each key.</summary>
    /// <param name="space">The keys.</param>
    /// <param name="known">Earlier values, the best first; empty: anything may be good.</param>
    /// <param name="random">Drawn from.</param>
    /// <param name="beginning">With fewer known trials than this, the values are random; at least 2.</param>
    public static Dictionary<string, string> Draw(
        SearchSpace space,
        IReadOnlyList<IReadOnlyDictionary<string, string>> known,
        ref SplitMix64 random,
        int beginning = Beginning
    )
    {
        var values = new Dictionary<string, string>();
        var good = Math.Max(2, (int)Math.Ceiling(known.Count * GoodShare));
        foreach (var dimension in space.Dimensions)
        {
            double[] places =
            [
                .. known.Select(trial =>
                    trial.TryGetValue(dimension.Path, out var value)
                        ? dimension.PlaceOf(value)
                        : 0.5
                ),
            ];
            values[dimension.Path] = dimension.ValueAt(
                known.Count < beginning
                    ? Next(ref random)
                    : Draw(places[..good], places[good..], ref random)
            );
        }
        return values;
    }

    private static double Draw(double[] good, double[] others, ref SplitMix64 random)
    {
        var (best, most) = (0.5, double.NegativeInfinity);
        for (var i = 0; i < Candidates; i++)
        {
            // One in so many is drawn anywhere, as the densities allow for.
            var center = (int)random.NextBelow(good.Length + 1);
            var place =
                center == good.Length
                    ? Next(ref random)
                    : good[center] + (Width(good) * Normal(ref random));
            if (place is < 0 or >= 1)
                continue;
            var gain = Math.Log(Density(good, place)) - Math.Log(Density(others, place));
            if (gain > most)
                (best, most) = (place, gain);
        }
        return best;
    }

    /// <summary>Bells around the places, and a flat one that belongs to none.</summary>
    private static double Density(double[] places, double at)
    {
        var width = Width(places);
        var sum = 1.0;
        foreach (var place in places)
            sum +=
                Math.Exp(-Math.Pow((at - place) / width, 2) / 2) / (width * Math.Sqrt(2 * Math.PI));
        return sum / (places.Length + 1);
    }

    private static double Width(double[] places)
    {
        var mean = places.DefaultIfEmpty(0.5).Average();
        var deviation = Math.Sqrt(
            places.Sum(place => (place - mean) * (place - mean)) / Math.Max(1, places.Length)
        );
        // Scott's rule, narrower.
        return Math.Max(
            Narrowest,
            Breadth * deviation * Math.Pow(Math.Max(1, places.Length), -0.2)
        );
    }

    private static double Next(ref SplitMix64 random) =>
        (random.Next() >> 11) * (1.0 / (1UL << 53));

    private static double Normal(ref SplitMix64 random) =>
        Math.Sqrt(-2 * Math.Log(1 - Next(ref random))) * Math.Cos(2 * Math.PI * Next(ref random));
}
