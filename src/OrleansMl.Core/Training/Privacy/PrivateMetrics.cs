using OrleansMl.Contracts.Training;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Privacy;

/// <summary>
/// Scores a model on held-out rows with the Laplace mechanism. For each output, a row adds a total of 1 to a small
/// histogram, and all metrics derive from the noisy histograms. A row belongs to one split, so the run's ε covers this too.
/// </summary>
/// <param name="heads">The model's outputs.</param>
public sealed class PrivateMetrics(IReadOnlyList<HeadPlan> heads)
{
    /// <summary>The most ε that scoring uses. More would hardly sharpen the metrics, but would all but reveal the counts.</summary>
    private const double MaxEpsilon = 0.5;

    /// <summary>Metrics are omitted unless the noisy row count is this many times the noise's scale.</summary>
    private const double MinSignal = 50;

    /// <summary>Errors count up to this many times a target's scale, which is its declared range if it is standardized.</summary>
    private const double ErrorBound = 4;

    private readonly double[][] _cells =
    [
        .. heads.Select(head => new double[HasTwoClasses(head) ? 4 : 2]),
    ];

    /// <summary>Checks whether an output has metrics. A graph's own loss has no bound to which noise could be scaled.</summary>
    public static bool CanScore(HeadPlan head) => head.Objective is null;

    /// <summary>Lists the names of the metrics that are available for a model.</summary>
    public static IEnumerable<string> ListNames(IReadOnlyList<HeadPlan> heads) =>
        heads
            .Where(CanScore)
            .SelectMany(head =>
                Compute(head, [1, 1, 1, 1])
                    .Select(metric => MetricNames.Prefix(head.Name, heads.Count) + metric.Name)
            );

    /// <summary>Adds a row's predicted and actual class index.</summary>
    public void AddClass(int head, int predicted, int actual)
    {
        var cell = predicted == actual ? 0 : 1;
        if (HasTwoClasses(heads[head]) && predicted != (heads[head].PositiveClass ?? 1))
            cell += 2;
        _cells[head][cell]++;
    }

    /// <summary>Adds a row's absolute error, in the target's unit.</summary>
    public void AddError(int head, double error)
    {
        var fraction = error / (ErrorBound * heads[head].TargetScale);
        fraction = fraction is >= 0 and < 1 ? fraction : 1;
        _cells[head][0] += 1 - fraction;
        _cells[head][1] += fraction;
    }

    /// <summary>Adds noise and returns the metrics, or null if there are too few rows to stand out from the noise. Call this once.</summary>
    /// <param name="split">The split's name.</param>
    /// <param name="epsilon">The ε that the run may spend on a held-out row.</param>
    /// <param name="random">The source of the noise.</param>
    public Evaluation? Release(string split, double epsilon, SecureRandom random)
    {
        var scale = heads.Count / Math.Min(epsilon, MaxEpsilon);
        var noisy = Array.ConvertAll(_cells, cells =>
            Array.ConvertAll(cells, cell =>
                Math.Max(0, Math.Round(cell + (scale * random.NextLaplace()), 1))
            )
        );
        var rows = noisy.Min(cells => cells.Sum());
        if (rows < MinSignal * scale)
            return null;

        var metrics =
            from pair in heads.Zip(noisy)
            from metric in Compute(pair.First, pair.Second)
            where double.IsFinite(metric.Value)
            select (MetricNames.Prefix(pair.First.Name, heads.Count) + metric.Name, metric.Value);
        return new Evaluation
        {
            Split = split,
            Examples = PrivacyPolicies.RoundCount(rows),
            Metrics = metrics.ToDictionary(),
        };
    }

    // The cells are right and wrong; with two classes, first for positive and then for negative predictions.
    private static (string Name, double Value)[] Compute(HeadPlan head, double[] cells)
    {
        var rows = cells.Sum();
        if (head.Type is FeatureType.Number)
            return
            [
                (MetricNames.MeanAbsoluteError, cells[1] / rows * ErrorBound * head.TargetScale),
            ];
        if (!HasTwoClasses(head))
            return [(MetricNames.Accuracy, cells[0] / rows)];

        var truePositives = cells[0];
        var falsePositives = cells[1];
        var falseNegatives = cells[3];
        return
        [
            (MetricNames.Accuracy, (truePositives + cells[2]) / rows),
            (MetricNames.Precision, truePositives / (truePositives + falsePositives)),
            (MetricNames.Recall, truePositives / (truePositives + falseNegatives)),
            (
                MetricNames.F1,
                2 * truePositives / ((2 * truePositives) + falsePositives + falseNegatives)
            ),
        ];
    }

    private static bool HasTwoClasses(HeadPlan head) => head.Labels().Count == 2;
}
