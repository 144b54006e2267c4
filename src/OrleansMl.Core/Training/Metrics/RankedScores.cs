using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Rows of two classes ranked by score. Rows with equal scores form one level; level 0 has the highest score.</summary>
internal sealed class RankedScores
{
    private readonly bool[] _isPositive = [];
    private readonly int[] _order = [];
    private readonly List<Level> _levels = [];

    private RankedScores(float[] scores, bool[] isPositive)
    {
        _isPositive = isPositive;
        _order = [.. Enumerable.Range(0, scores.Length)];
        Array.Sort(scores, _order);
        Array.Reverse(scores);
        Array.Reverse(_order);

        for (var rank = 0; rank < scores.Length; rank++)
        {
            Positives += isPositive[_order[rank]] ? 1 : 0;
            if (rank + 1 == scores.Length || scores[rank + 1] != scores[rank])
                _levels.Add(new Level(scores[rank], Positives, rank + 1 - Positives));
        }
    }

    private RankedScores(Dictionary<float, ScoreCounts> histogram)
    {
        var negatives = 0;
        foreach (var (score, counts) in histogram.OrderByDescending(level => level.Key))
        {
            Positives += counts.Positives;
            negatives += counts.Negatives;
            _levels.Add(new Level(score, Positives, negatives));
        }
    }

    /// <summary>The number of positive rows.</summary>
    public int Positives { get; }

    /// <summary>The number of negative rows.</summary>
    public int Negatives => _levels[^1].FalsePositives;

    /// <summary>The distinct scores, highest first.</summary>
    public IReadOnlyList<Level> Levels => _levels;

    /// <summary>Ranks rows. Returns null when only one class occurs or a score is NaN.</summary>
    /// <param name="scores">One score per row. The array is sorted in place.</param>
    /// <param name="isPositive">Whether each row is positive.</param>
    public static RankedScores? Of(float[] scores, bool[] isPositive) =>
        isPositive.Contains(true) && isPositive.Contains(false) && !scores.Any(float.IsNaN)
            ? new RankedScores(scores, isPositive)
            : null;

    /// <summary>Ranks counted rows, for which <see cref="AddInfluence"/> is not available. Returns null when only one class occurs.</summary>
    public static RankedScores? Of(Dictionary<float, ScoreCounts> histogram) =>
        histogram.Count > 0
        && new RankedScores(histogram) is { Positives: > 0, Negatives: > 0 } ranked
            ? ranked
            : null;

    /// <summary>Returns the influence on ROC AUC of a positive and of a negative row with each score, as in DeLong's test.</summary>
    public Dictionary<float, (double Positive, double Negative)> RocInfluences()
    {
        var roc = RocAuc();
        return Enumerable
            .Range(0, _levels.Count)
            .ToDictionary(i => _levels[i].Score, i => RocInfluenceAt(i, roc));
    }

    /// <summary>Computes the probability that a positive row scores above a negative one; ties count half (Mann and Whitney 1947).</summary>
    public double RocAuc()
    {
        // Twice the number of ordered pairs is an integer, so the sum is exact.
        var pairs = 0L;
        var above = default(Level);
        foreach (var level in _levels)
        {
            pairs +=
                (long)(level.FalsePositives - above.FalsePositives)
                * ((long)level.TruePositives + above.TruePositives);
            above = level;
        }
        return pairs / (2.0 * Positives * Negatives);
    }

    /// <summary>Computes PR AUC as scikit-learn's <c>average_precision_score</c> does: each level's precision, weighted by the recall it adds.</summary>
    public double AveragePrecision()
    {
        var sum = 0.0;
        var found = 0;
        foreach (var level in _levels)
        {
            sum += (level.TruePositives - found) * level.Precision;
            found = level.TruePositives;
        }
        return sum / Positives;
    }

    /// <summary>Adds each row's influence on both areas: the derivative of the area with respect to the row's weight.</summary>
    public void AddInfluence(Span<double> rocAuc, Span<double> prAuc)
    {
        var roc = RocAuc();
        var pr = AveragePrecision();

        // A row changes the precision of its own level and of every level below it.
        var gain = 0.0;
        var dilution = 0.0;
        for (var i = _levels.Count - 1; i >= 0; i--)
        {
            var level = _levels[i];
            var above = i == 0 ? default : _levels[i - 1];
            var weight = (double)(level.TruePositives - above.TruePositives) / level.Rows;
            gain += weight;
            dilution += weight * level.Precision;

            var influence = RocInfluenceAt(i, roc);
            foreach (var row in _order.AsSpan(above.Rows..level.Rows))
            {
                if (_isPositive[row])
                {
                    rocAuc[row] += influence.Positive;
                    prAuc[row] += (level.Precision - pr + gain - dilution) / Positives;
                }
                else
                {
                    rocAuc[row] += influence.Negative;
                    prAuc[row] -= dilution / Positives;
                }
            }
        }
    }

    private (double Positive, double Negative) RocInfluenceAt(int level, double roc)
    {
        var above = level == 0 ? default : _levels[level - 1];
        var positivesAbove = ((double)_levels[level].TruePositives + above.TruePositives) / 2;
        var negativesAbove = ((double)_levels[level].FalsePositives + above.FalsePositives) / 2;
        return (
            (1 - (negativesAbove / Negatives) - roc) / Positives,
            ((positivesAbove / Positives) - roc) / Negatives
        );
    }

    /// <summary>A distinct score, with the positive and negative rows that score at least as high.</summary>
    internal readonly record struct Level(float Score, int TruePositives, int FalsePositives)
    {
        public int Rows => TruePositives + FalsePositives;

        public double Precision => (double)TruePositives / Rows;
    }
}
