namespace OrleansMl.Labeling.Models;

/// <summary>
/// The Dawid-Skene model with abstentions, fitted by expectation maximization from the majority vote. It estimates the class frequencies, and
/// how often each function gives each vote in each class. It assumes that functions are independent within a class.
/// </summary>
internal sealed class GenerativeModel
{
    private const int MaxIterations = 200;
    private const double Tolerance = 2e-4;

    private readonly VoteFeatures _features;

    private GenerativeModel(VoteFeatures features, VoteWeights start)
    {
        _features = features;
        Weights = start;
        Prior = new double[features.Classes];
        Rates = new double[features.Count * features.Classes];
    }

    public VoteWeights Weights { get; private set; }

    /// <summary>The estimated class frequencies.</summary>
    public double[] Prior { get; }

    /// <summary>Features × classes: the probability of the vote in a row of the class.</summary>
    public double[] Rates { get; }

    /// <summary>Whether most votes are evidence for the class that they name. If not, the model has found other groups than the classes.</summary>
    public bool MatchesVotes =>
        _features
            .All.Select(
                (f, i) => Rates[(i * Prior.Length) + f.Class] > f.Rate ? f.Rate : -2 * f.Rate
            )
            .Sum() > 0;

    /// <summary>Fits the model.</summary>
    /// <param name="features">The encoding of the votes.</param>
    /// <param name="sample">The rows to fit to.</param>
    /// <param name="influence">For each function, 1 divided by the size of its group of correlated functions.</param>
    public static GenerativeModel Fit(
        VoteFeatures features,
        int[][] sample,
        double[] influence,
        CancellationToken cancellationToken
    )
    {
        var model = new GenerativeModel(features, MajorityVote.Fit(features, sample));
        for (var iteration = 0; iteration < MaxIterations; iteration++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var change = model.EstimateRates(sample);
            model.Weights = model.ToWeights(influence);
            if (change < Tolerance)
                return model;
        }

        model.Weights = model.Weights with { ReachedLimit = true };
        return model;
    }

    /// <summary>Re-estimates the parameters from the current probabilities, and returns the largest change.</summary>
    private double EstimateRates(int[][] sample)
    {
        var classes = Prior.Length;
        var sizes = new double[classes];
        var counts = new double[Rates.Length];
        var probabilities = new double[classes];
        foreach (var row in sample)
        {
            Weights.Predict(row, probabilities);
            for (var k = 0; k < classes; k++)
            {
                sizes[k] += probabilities[k];
                foreach (var feature in row)
                    counts[(feature * classes) + k] += probabilities[k];
            }
        }

        var change = 0.0;
        for (var k = 0; k < classes; k++)
        {
            Update(ref Prior[k], (sizes[k] + 1) / (sample.Length + classes));

            // Smoothing adds one average row, one row with the function's vote for this class, and one abstention.
            for (var i = 0; i < _features.Count; i++)
            {
                var (_, vote, rate) = _features.All[i];
                var smoothed = counts[(i * classes) + k] + rate + (vote == k ? 1 : 0);
                Update(ref Rates[(i * classes) + k], smoothed / (sizes[k] + 3));
            }
        }
        return change;

        void Update(ref double parameter, double value)
        {
            change = Math.Max(change, Math.Abs(value - parameter));
            parameter = value;
        }
    }

    private VoteWeights ToWeights(double[] influence)
    {
        var classes = Prior.Length;
        var weights = new double[Rates.Length];
        var offsets = new double[classes];
        var abstains = new double[_features.Functions];
        for (var k = 0; k < classes; k++)
        {
            Array.Fill(abstains, 1);
            for (var i = 0; i < _features.Count; i++)
                abstains[_features.All[i].Function] -= Rates[(i * classes) + k];

            // The offset assumes that every function abstains, and a vote replaces that term.
            offsets[k] =
                Math.Log(Prior[k])
                + abstains.Select((rate, j) => influence[j] * Math.Log(rate)).Sum();
            for (var i = 0; i < _features.Count; i++)
            {
                var function = _features.All[i].Function;
                weights[(i * classes) + k] =
                    influence[function] * Math.Log(Rates[(i * classes) + k] / abstains[function]);
            }
        }
        return new VoteWeights(weights, offsets);
    }
}
