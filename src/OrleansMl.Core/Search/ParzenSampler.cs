using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Search;

/// <summary>
/// Samples each hyperparameter independently where good trials are dense and others are not: the tree-structured Parzen estimator of Bergstra
/// et al. (2011).
/// </summary>
internal static class ParzenSampler
{
    /// <summary>The number of startup trials before the estimator is used.</summary>
    public const int DefaultStartupTrials = 8;

    // Few candidates and wide kernels keep the sampler exploring beyond the first good region (measured on a sum of three hyperparameters).
    private const int Candidates = 8;
    private const double GoodShare = 0.25;
    private const double Narrowest = 0.1;
    private const double Breadth = 0.6;

    /// <summary>Samples a value for each dimension.</summary>
    /// <param name="known">Earlier trials' values, best first. If empty, sampling is uniform.</param>
    /// <param name="beginning">With fewer known trials than this, the values are random; at least 2.</param>
    public static Dictionary<string, string> Draw(
        SearchSpace space,
        IReadOnlyList<IReadOnlyDictionary<string, string>> known,
        ref SplitMix64 random,
        int beginning = DefaultStartupTrials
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
                    ? random.NextDouble()
                    : Draw(places[..good], places[good..], ref random)
            );
        }
        return values;
    }

    private static double Draw(double[] good, double[] others, ref SplitMix64 random)
    {
        var best = 0.5;
        var most = double.NegativeInfinity;
        for (var i = 0; i < Candidates; i++)
        {
            // One mixture component is uniform, matching the prior in the densities.
            var center = (int)random.NextBelow(good.Length + 1);
            var place =
                center == good.Length
                    ? random.NextDouble()
                    : good[center] + (Width(good) * random.NextNormal());
            if (place is < 0 or >= 1)
                continue;
            var gain = Math.Log(Density(good, place)) - Math.Log(Density(others, place));
            if (gain > most)
            {
                best = place;
                most = gain;
            }
        }
        return best;
    }

    /// <summary>Evaluates a mixture of Gaussian kernels at the given points and a uniform prior.</summary>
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
        // Scott's rule, with a narrower bandwidth.
        return Math.Max(
            Narrowest,
            Breadth * deviation * Math.Pow(Math.Max(1, places.Length), -0.2)
        );
    }
}
