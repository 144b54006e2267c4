using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;

namespace OrleansMl.Engines.Torch.Online;

/// <summary>
/// Keeps the best weights seen in online learning. When the score drops, they are evaluated on the same window and restored if clearly better.
/// If they are no better, the data has drifted, and they are discarded after several windows.
/// </summary>
internal sealed class PastWeights(TrainableModel network, Func<SplitTable, ModelMetrics> evaluate)
{
    /// <summary>The number of windows without an advantage after which the saved weights are discarded.</summary>
    private const int Patience = 5;

    /// <summary>Noise alone makes a window this much worse in less than 1% of windows.</summary>
    private static readonly double Confidence = LossComparison.ConfidenceOf(2.5);

    private readonly List<SplitTable> _rows = [];
    private IReadOnlyList<float[]> _best = [];
    private double _bestLoss = double.PositiveInfinity;
    private int _useless;
    private long _steps;
    private double _mean;
    private double _squares;

    /// <summary>Adds a step's loss, measured before training on its rows.</summary>
    public void Add(double loss)
    {
        var before = loss - _mean;
        _mean += before / ++_steps;
        _squares += before * (loss - _mean);
    }

    /// <summary>Adds rows to the current window.</summary>
    public void Add(SplitTable rows) => _rows.Add(rows);

    /// <summary>Ends a window. Returns true if the best weights were restored.</summary>
    public bool EndWindow()
    {
        var loss = _mean;
        var standardError = Math.Sqrt(_squares / _steps / _steps);
        var rows = _rows.ToList();
        _rows.Clear();
        _steps = 0;
        _mean = 0;
        _squares = 0;
        if (IsWorseThan(_bestLoss) && _useless < Patience)
        {
            var present = network.Parameters.ToArrays();
            network.Parameters.Set(_best);
            var past =
                rows.Sum(table => evaluate(table).Compute()[MetricNames.Loss] * table.Rows)
                / rows.Sum(table => table.Rows);
            if (IsWorseThan(past))
                return true;
            network.Parameters.Set(present);
            _useless++;
            return false;
        }
        if (loss <= _bestLoss || _useless >= Patience)
        {
            _best = network.Parameters.ToArrays();
            _bestLoss = loss;
        }
        _useless = 0;
        return false;

        bool IsWorseThan(double other) =>
            new LossComparison(other - loss, standardError).IsWorse(Confidence);
    }
}
