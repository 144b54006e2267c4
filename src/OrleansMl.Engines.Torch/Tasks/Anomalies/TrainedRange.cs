using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Tasks.Anomalies;

/// <summary>
/// The values that a numeric feature had in training. A forest splits only within them, so it scores any value beyond like the range's end.
/// A value that is more than a margin outside therefore gets a score of its own.
/// </summary>
/// <param name="Feature">The position among the features.</param>
/// <param name="Input">The position of the feature's input.</param>
internal sealed record TrainedRange(
    int Feature,
    int Input,
    double Min,
    double Max,
    double LowerMargin,
    double UpperMargin
)
{
    /// <summary>Such scores are within this of 1, and so above any threshold: a row that every tree isolates at once scores 0.935.</summary>
    public const double ScoreSpan = 0.05;

    /// <summary>The rows that the median is taken from.</summary>
    private const int SampleRows = 2_000;

    /// <summary>A few distinct values, such as two years, say little about the next one. With this many, the margins are doubled.</summary>
    private const double FewValues = 4;

    /// <summary>Finds the ranges of numbers and vectors. Dates have none, because later ones are expected.</summary>
    /// <param name="inputOf">Each feature's input.</param>
    public static List<TrainedRange> FindAll(ModelPlan plan, int[] inputOf, SplitTable rows)
    {
        int[] features =
        [
            .. Enumerable
                .Range(0, inputOf.Length)
                .Where(feature =>
                    plan.Inputs[inputOf[feature]].Transform
                        is NumberTransform
                            or VectorTransform { Encoder: null }
                ),
        ];
        var seen = Array.ConvertAll(features, _ => new List<float>());
        var minima = Array.ConvertAll(features, _ => float.PositiveInfinity);
        var maxima = Array.ConvertAll(features, _ => float.NegativeInfinity);
        var store = ((FeatureColumn.Dense)rows.Features[0]).Values;
        var stride = Math.Max(1, rows.Rows / SampleRows);
        for (var row = 0; row < rows.Rows; row++)
        {
            var values = store[row];
            for (var i = 0; i < features.Length; i++)
                Add(i, values[features[i]], isSampled: row % stride == 0);
        }

        List<TrainedRange> ranges = [];
        foreach (var (i, feature) in features.Index())
        {
            // A missing value is no anomaly, whatever replaces it.
            if (plan.Inputs[inputOf[feature]].Transform is NumberTransform number)
                Add(i, number.Apply(double.NaN), isSampled: false);
            if (minima[i] <= maxima[i])
                ranges.Add(
                    Of(
                        feature,
                        inputOf[feature],
                        [.. seen[i].Union([minima[i], maxima[i]]).Order()]
                    )
                );
        }
        return ranges;

        void Add(int i, float value, bool isSampled)
        {
            if (!float.IsFinite(value))
                return;

            minima[i] = Math.Min(minima[i], value);
            maxima[i] = Math.Max(maxima[i], value);
            if (isSampled)
                seen[i].Add(value);
        }
    }

    /// <summary>Returns 0 for a value that is missing or within the margins; otherwise a score that grows with its distance.</summary>
    public float Score(double value)
    {
        var distance = Math.Max((Min - value) / LowerMargin, (value - Max) / UpperMargin);
        return distance > 1 ? (float)(1 - (ScoreSpan / distance)) : 0;
    }

    /// <param name="values">Distinct values in ascending order.</param>
    private static TrainedRange Of(int feature, int input, double[] values)
    {
        var min = values[0];
        var max = values[^1];
        if (min == max)
        {
            var margin = (min == 0 ? 1 : Math.Abs(min)) / 2;
            return new(feature, input, min, max, margin, margin);
        }

        // Each side has its own margin, so that a long tail of large amounts does not hide a negative one.
        var median = (values[(values.Length - 1) / 2] + values[values.Length / 2]) / 2;
        var factor = 1 + (FewValues / values.Length);
        return new(feature, input, min, max, factor * (median - min), factor * (max - median));
    }
}
