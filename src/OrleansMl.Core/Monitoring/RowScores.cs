using static System.FormattableString;

namespace OrleansMl.Core.Monitoring;

/// <summary>Tracks each row's outlier score and the input responsible for it.</summary>
internal sealed class RowScores
{
    private double[] _scores = [];
    private int[] _features = [];
    private string?[] _values = [];

    public void Begin(int rows)
    {
        if (_scores.Length < rows)
        {
            _scores = new double[rows];
            _features = new int[rows];
            _values = new string?[rows];
        }
        _scores.AsSpan(0, rows).Clear();
    }

    /// <summary>Records a score if it is the row's largest so far. Values with no defined distance score infinity.</summary>
    public void Record(int row, double score, int feature, string? value)
    {
        if (!(score > _scores[row]))
            return;
        _scores[row] = score;
        _features[row] = feature;
        _values[row] = value;
    }

    /// <summary>Records a numeric value's score, formatting the value only if it is kept.</summary>
    public void Record(int row, double score, int feature, double value, double threshold)
    {
        if (score > threshold && score > _scores[row])
            Record(row, score, feature, Invariant($"{value:G9}"));
    }

    public (double Score, int Feature, string? Value) this[int row] =>
        (_scores[row], _features[row], _values[row]);
}
