using OrleansMl.Learners.Outliers;

namespace OrleansMl.Learners.Keys;

// Derives the shared estimates for another version.
internal sealed partial class MixedEffects
{
    private const int CalibrationRounds = 20;
    private const int MinNoiseRows = 10;

    /// <summary>Returns a copy of a row's terms in which missing values are imputed and extreme ones limited.</summary>
    public double[] Limit(double[] terms) =>
        [
            .. terms.Select(
                (term, j) => j == 0 ? 1 : KeyCorrection.Limit(term, Means[j], Deviation(j))
            ),
        ];

    /// <summary>Copies the estimates of the terms that both versions have.</summary>
    /// <param name="rows">Terms of the new version, which give the scales of its prediction and of its new terms.</param>
    public MixedEffects MapTo(string[] from, string[] to, IReadOnlyList<double[]> rows)
    {
        var mapped = Create(to.Length, Link);
        mapped.Events = Events;
        mapped.Discount = Discount;
        mapped.Samples = Samples;
        mapped.Noise = Noise;
        mapped.Tail.Width = Tail.Width;
        mapped.Tail.Values = Tail.Values;
        mapped.ScaleWeights = new double[to.Length];
        Serial.Weights.CopyTo(mapped.Serial.Weights, 0);
        Serial.Curvatures.CopyTo(mapped.Serial.Curvatures, 0);
        Serial.Responses.CopyTo(mapped.Serial.Responses, 0);

        var isOutlier = RobustRange.FindOutliers(rows);
        for (var j = 0; j < to.Length; j++)
        {
            var place = Array.IndexOf(from, to[j]);
            if (place >= 0)
            {
                mapped.Means[j] = Means[place];
                mapped.Variances[j] = Variances[place];
                mapped.ScaleWeights[j] = ScaleWeight(place);
                mapped.SquaredWeights[j] = SquaredWeights[place];
                mapped.Evidence[j] = Evidence[place];
            }

            var values = rows.Where((_, i) => !isOutlier[i])
                .Select(row => row[j])
                .Where(double.IsFinite)
                .ToList();
            if (place < 0 || (j == 1 && values.Count >= WarmUpEvents))
            {
                mapped.ScaleWeights[j] = 0;
                values.ForEach(value => mapped.UpdateScale(j, value, influence: 1));
            }
        }
        return mapped;
    }

    /// <summary>Estimates the noise and the terms' variances again, because a version may leave more or less to the keys.</summary>
    /// <param name="keys">Keys that were carried over, with the terms of their samples.</param>
    public void Calibrate(IReadOnlyList<(KeyState Key, double[]?[] Scored)> keys)
    {
        if (keys.Count == 0 || Noise <= 0)
            return;

        // A variance near zero would take many rounds to grow.
        for (var j = 0; j < Terms; j++)
            SquaredWeights[j] = Math.Max(SquaredWeights[j], Evidence[j] * InitialVariance(j));
        for (var round = 0; round < CalibrationRounds; round++)
            CalibrateOnce(keys);
    }

    private void CalibrateOnce(IReadOnlyList<(KeyState Key, double[]?[] Scored)> keys)
    {
        var equations = new NormalEquations(
            Terms,
            stackalloc double[NormalEquations.CellsFor(Terms)]
        );
        var correction = new KeyCorrection(new double[Terms], Means, new double[Terms], Recent: 0);
        var squaredWeights = new double[Terms];
        var evidence = new double[Terms];
        var variances = new double[Terms];
        var squaredErrors = 0.0;
        var freedom = 0.0;
        foreach (var (key, scored) in keys)
        {
            var sums = key.Sums!;
            Eliminate(sums, terms: [], correction.Deviations, equations);
            equations.Solve(correction.Weights);
            equations.ComputeVariances(variances);
            var parameters = 0.0;
            for (var j = 0; j < Terms; j++)
            {
                var measured = Measure(sums, j, correction.Weights[j], variances[j]);
                squaredWeights[j] += measured.Squared;
                evidence[j] += measured.Evidence;
                parameters += measured.Evidence;
            }

            foreach (var (sample, terms) in key.Samples.Zip(scored))
            {
                if (Link is not Link.Identity || terms is null)
                    continue;

                var error = (sample.Moment / sample.Weight) - terms[1] - correction.Of(terms);
                squaredErrors +=
                    sample.Weight * Math.Min(error * error, MaxSquaredDeviations * Noise);
                freedom += sample.Weight * Math.Max(0, 1 - (parameters / sums[0]));
            }
        }

        var noise = freedom >= MinNoiseRows && squaredErrors > 0 ? squaredErrors / freedom : Noise;
        for (var j = 0; j < Terms; j++)
        {
            SquaredWeights[j] = squaredWeights[j] * Noise / noise;
            Evidence[j] = evidence[j];
        }
        Noise = noise;
    }
}
