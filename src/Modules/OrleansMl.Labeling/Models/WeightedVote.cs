namespace OrleansMl.Labeling.Models;

/// <summary>
/// A softmax regression on the votes. Its Gaussian prior is a majority vote that trusts rare votes more, so a function that votes on no
/// labeled row keeps a sensible weight.
/// </summary>
internal sealed class WeightedVote
{
    // The prior: the mean weight of a vote, and the standard deviations of the parameters.
    private const double TypicalWeight = 2.5;
    private const double MinWeight = 0.5;
    private const double OwnClassDeviation = 2;
    private const double AnyClassDeviation = 0.7;

    private readonly VoteFeatures _features;
    private readonly int _classes;
    private readonly double[] _rarity;

    private WeightedVote(VoteFeatures features)
    {
        _features = features;
        _classes = features.Classes;
        var mean = features.All.Sum(f => f.Rate * Math.Log(f.Rate)) / features.All.Sum(f => f.Rate);
        _rarity = [.. features.All.Select(f => mean - Math.Log(f.Rate))];
    }

    // The parameters are in units of their prior deviation: a weight per feature and class, an offset per class, a weight per feature
    // for its own class, and a shift and a slope in rarity that all features share.
    private int OffsetsStart => _features.Count * _classes;

    private int OwnStart => OffsetsStart + _classes;

    public static VoteWeights Fit(
        VoteFeatures features,
        IReadOnlyList<(int[] Votes, short Label)> rows,
        CancellationToken cancellationToken
    )
    {
        var model = new WeightedVote(features);
        var minimum = Lbfgs.Minimize(
            model.OwnStart + features.Count + 2,
            (at, gradient) => model.Loss(rows, at, gradient),
            cancellationToken
        );
        return model.ToWeights(minimum.Point) with { ReachedLimit = minimum.ReachedLimit };
    }

    private VoteWeights ToWeights(double[] parameters)
    {
        double[] weights = [.. parameters.Take(OffsetsStart).Select(p => p * AnyClassDeviation)];
        for (var i = 0; i < _features.Count; i++)
            weights[(i * _classes) + _features.All[i].Class] +=
                Math.Max(MinWeight, TypicalWeight + _rarity[i])
                + (OwnClassDeviation * parameters[OwnStart + i])
                + parameters[^2]
                + (parameters[^1] * _rarity[i]);
        return new VoteWeights(weights, parameters[OffsetsStart..OwnStart]);
    }

    private double Loss(
        IReadOnlyList<(int[] Votes, short Label)> rows,
        double[] parameters,
        double[] gradient
    )
    {
        var model = ToWeights(parameters);
        var errors = new double[_classes];
        var loss = 0.0;
        Array.Clear(gradient);
        foreach (var (votes, label) in rows)
        {
            model.Predict(votes, errors);
            loss -= Math.Log(Math.Max(errors[label], double.Epsilon));
            errors[label] -= 1;
            for (var k = 0; k < _classes; k++)
            {
                gradient[OffsetsStart + k] += errors[k];
                foreach (var feature in votes)
                    gradient[(feature * _classes) + k] += AnyClassDeviation * errors[k];
            }
        }

        for (var i = 0; i < _features.Count; i++)
        {
            var slope = gradient[(i * _classes) + _features.All[i].Class] / AnyClassDeviation;
            gradient[OwnStart + i] = OwnClassDeviation * slope;
            gradient[^2] += slope;
            gradient[^1] += slope * _rarity[i];
        }

        for (var i = 0; i < parameters.Length; i++)
        {
            loss += parameters[i] * parameters[i] / 2;
            gradient[i] += parameters[i];
        }
        return loss;
    }
}
