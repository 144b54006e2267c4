namespace OrleansMl.Labeling.Models;

/// <summary>Counts how often two votes occur in the same row, and compares the counts with what independent functions would give.</summary>
internal sealed class VotePairs
{
    private const int MaxFeatures = 1_024;
    private const int MinAgreements = 10;
    private const double MinDeviations = 5;
    private const double MinExpected = 2;

    private readonly VoteFeatures _features;
    private readonly int _rows;
    private readonly int[] _frequent;
    private readonly int[] _counts;

    public VotePairs(VoteFeatures features, int[][] sample)
    {
        _features = features;
        _rows = sample.Length;
        _frequent =
        [
            .. Enumerable
                .Range(0, features.Count)
                .OrderByDescending(i => features.All[i].Rate)
                .Take(MaxFeatures)
                .Order(),
        ];
        var places = new int[features.Count];
        Array.Fill(places, -1);
        for (var place = 0; place < _frequent.Length; place++)
            places[_frequent[place]] = place;

        _counts = new int[_frequent.Length * _frequent.Length];
        foreach (var row in sample)
        {
            for (var a = 0; a < row.Length; a++)
            {
                for (var b = a + 1; b < row.Length && places[row[a]] >= 0; b++)
                {
                    if (places[row[b]] >= 0)
                        _counts[(places[row[a]] * _frequent.Length) + places[row[b]]]++;
                }
            }
        }
    }

    /// <summary>Finds the functions whose agreement exceeds the expected one.</summary>
    /// <param name="model">Predicts the agreement that the classes explain; null expects agreement by chance alone.</param>
    /// <param name="minimum">The lowest correlation to report.</param>
    public IEnumerable<FunctionCorrelation> Correlations(GenerativeModel? model, double minimum)
    {
        foreach (var pair in Pairs(model).Where(p => p.Agree).GroupBy(p => (p.First, p.Second)))
        {
            var (first, second) = pair.Key;
            var observed = pair.Sum(p => p.Observed);
            var expected = pair.Sum(p => p.Expected);
            var possible =
                _rows * Math.Sqrt(_features.Coverage[first] * _features.Coverage[second]);
            var correlation = Math.Min(1, (observed - expected) / Math.Max(1, possible - expected));
            var deviation = Math.Sqrt(expected * (1 - (expected / _rows)));
            if (
                correlation >= minimum
                && observed >= MinAgreements
                && observed - expected >= MinDeviations * deviation
            )
                yield return new FunctionCorrelation(first, second, correlation);
        }
    }

    /// <summary>Measures how far the counts are from a model's, between functions of different groups.</summary>
    /// <returns>The number of pairs that are frequent enough to test, and their mean squared relative error beyond sampling noise.</returns>
    public (int Pairs, double Error) Misfit(GenerativeModel model, int[] groups)
    {
        var tested = Pairs(model)
            .Where(p => groups[p.First] != groups[p.Second] && p.Expected >= MinExpected)
            .ToList();
        var chiSquare = tested.Sum(p => Math.Pow(p.Observed - p.Expected, 2) / p.Expected);
        return (
            tested.Count,
            (chiSquare - tested.Count) / Math.Max(1, tested.Sum(p => p.Expected))
        );
    }

    private IEnumerable<(int First, int Second, bool Agree, int Observed, double Expected)> Pairs(
        GenerativeModel? model
    )
    {
        for (var a = 0; a < _frequent.Length; a++)
        {
            for (var b = a + 1; b < _frequent.Length; b++)
            {
                var first = _features.All[_frequent[a]];
                var second = _features.All[_frequent[b]];
                if (first.Function == second.Function)
                    continue;
                var rate = model is null
                    ? first.Rate * second.Rate
                    : JointRate(model, _frequent[a], _frequent[b]);
                yield return (
                    first.Function,
                    second.Function,
                    first.Class == second.Class,
                    _counts[(a * _frequent.Length) + b],
                    rate * _rows
                );
            }
        }
    }

    private static double JointRate(GenerativeModel model, int first, int second)
    {
        var classes = model.Prior.Length;
        var rate = 0.0;
        for (var k = 0; k < classes; k++)
            rate +=
                model.Prior[k]
                * model.Rates[(first * classes) + k]
                * model.Rates[(second * classes) + k];
        return rate;
    }
}
