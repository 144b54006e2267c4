using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>A classifier's predictions row by row, for the metrics that counts cannot give. Not thread-safe.</summary>
/// <param name="classes">The number of classes, 2 or more.</param>
/// <param name="maxScores">The most probabilities to keep. Beyond it all rows are dropped, and their metrics are left out rather than estimated.</param>
internal sealed class ClassPredictions(int classes, long maxScores = ClassPredictions.MaxScores)
    : IPredictedRows
{
    /// <summary>The default limit of probabilities.</summary>
    public const long MaxScores = 32 * 1024 * 1024;

    private readonly List<float> _scores = [];
    private readonly List<(short Target, short Predicted, float LogLoss)> _rows = [];
    private bool _isDropped;

    /// <summary>The positive class when there are two classes.</summary>
    public int Positive { get; set; } = 1;

    /// <inheritdoc/>
    public int Count => _rows.Count;

    /// <summary>Of two classes, only the positive one's probability is kept.</summary>
    private int Width => classes == 2 ? 1 : classes;

    /// <param name="scores">The positive class's probability of two classes; otherwise one per class.</param>
    /// <param name="target">The true class.</param>
    /// <param name="predicted">The predicted class.</param>
    /// <param name="logLoss">The row's log loss.</param>
    public void Add(ReadOnlySpan<float> scores, int target, int predicted, double logLoss)
    {
        _isDropped |= _scores.Count + (long)scores.Length > maxScores || classes > short.MaxValue;
        if (_isDropped)
        {
            _scores.Clear();
            _rows.Clear();
            return;
        }
        _scores.AddRange(scores);
        _rows.Add(((short)target, (short)predicted, (float)logLoss));
    }

    /// <summary>Predicts two classes again at another threshold. Returns the new counts, or null when no rows are kept.</summary>
    public ConfusionMatrix? Decide(float threshold)
    {
        if (Count == 0)
            return null;

        var confusion = new ConfusionMatrix(classes);
        for (var row = 0; row < Count; row++)
        {
            var predicted = _scores[row] > threshold ? Positive : 1 - Positive;
            _rows[row] = _rows[row] with { Predicted = (short)predicted };
            confusion.Add(_rows[row].Target, predicted);
        }
        return confusion;
    }

    /// <summary>Ranks all rows by the positive class's probability. Returns null when only one class occurs.</summary>
    public RankedScores? RankPositive() => Rank([.. Enumerable.Range(0, Count)]).FirstOrDefault();

    /// <summary>Adds ROC AUC and PR AUC where the rows define them. With more than two classes they are means of one class against the rest.</summary>
    public void AddAreasTo(Dictionary<string, double> metrics)
    {
        var areas = Rank([.. Enumerable.Range(0, Count)])
            .Select(ranked => (Roc: ranked.RocAuc(), Pr: ranked.AveragePrecision()))
            .ToList();
        if (areas.Count == 0)
            return;

        metrics[MetricNames.RocAuc] = areas.Average(area => area.Roc);
        metrics[MetricNames.PrAuc] = areas.Average(area => area.Pr);
    }

    /// <inheritdoc/>
    public IEnumerable<LinearizedMetric> Linearize(int[] rows)
    {
        LinearizedMetric?[] metrics =
        [
            LinearizedMetric.Mean(
                MetricNames.LogLoss,
                Array.ConvertAll(rows, row => (double)_rows[row].LogLoss)
            ),
            LinearizedMetric.Ratio(MetricNames.Accuracy, rows, IsRight, _ => 1),
            .. LinearizeAreas(rows),
        ];
        if (classes == 2)
            metrics =
            [
                .. metrics,
                LinearizedMetric.Ratio(MetricNames.Precision, rows, IsFound, IsFlagged),
                LinearizedMetric.Ratio(MetricNames.Recall, rows, IsFound, IsPositive),
                LinearizedMetric.Ratio(MetricNames.F1, rows, IsFound, row =>
                    (IsFlagged(row) + IsPositive(row)) / 2
                ),
            ];
        return metrics.OfType<LinearizedMetric>();

        double IsRight(int row) => _rows[row].Target == _rows[row].Predicted ? 1 : 0;
        double IsPositive(int row) => _rows[row].Target == Positive ? 1 : 0;
        double IsFlagged(int row) => _rows[row].Predicted == Positive ? 1 : 0;
        double IsFound(int row) => IsPositive(row) * IsFlagged(row);
    }

    private LinearizedMetric[] LinearizeAreas(int[] rows)
    {
        var roc = new double[rows.Length];
        var pr = new double[rows.Length];
        var rocSum = 0.0;
        var prSum = 0.0;
        var count = 0;
        var positives = 0;
        var rarer = 0;
        foreach (var ranked in Rank(rows))
        {
            ranked.AddInfluence(roc, pr);
            rocSum += ranked.RocAuc();
            prSum += ranked.AveragePrecision();
            positives += ranked.Positives;
            rarer += Math.Min(ranked.Positives, ranked.Negatives);
            count++;
        }
        if (count == 0)
            return [];

        for (var i = 0; i < rows.Length; i++)
        {
            roc[i] = roc[i] / count;
            pr[i] = pr[i] / count;
        }

        // A row that is ranked at random still gets half of its pairs right, so it weighs half a case.
        return
        [
            new(MetricNames.RocAuc, rocSum / count, roc, 2.0 * rarer),
            new(MetricNames.PrAuc, prSum / count, pr, positives),
        ];
    }

    private IEnumerable<RankedScores> Rank(int[] rows) =>
        Enumerable
            .Range(0, Width)
            .Select(column =>
                RankedScores.Of(
                    Array.ConvertAll(rows, row => _scores[(row * Width) + column]),
                    Array.ConvertAll(rows, row =>
                        _rows[row].Target == (classes == 2 ? Positive : column)
                    )
                )
            )
            .OfType<RankedScores>();
}
