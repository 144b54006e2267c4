using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;

namespace OrleansMl.Engines.Torch.Online;

/// <summary>
/// The weights with which events were predicted best. When the score falls, they are tried on the events of the same window: where they
/// would have been clearly better, what was learnt since was wrong, and they are taken again. Where they are no better any more, the world
/// has changed, and after some windows they are forgotten.
/// </summary>
internal sealed class PastWeights(TrainableModel network, Func<SplitTable, ModelMetrics> evaluate)
{
    /// <summary>Standard errors by which a window must be worse: chance alone gives so much in one of some hundred.</summary>
    private const double Errors = 2.5;

    /// <summary>Windows in which the past was no better, until it is forgotten.</summary>
    private const int Patience = 5;

    private readonly List<SplitTable> _rows = [];
    private IReadOnlyList<float[]> _best = [];
    private double _bestLoss = double.PositiveInfinity;
    private int _useless;
    private long _steps;
    private double _mean;
    private double _squares;

    /// <summary>A step's loss, of rows that were not learnt from yet.</summary>
    public void Add(double loss)
    {
        var before = loss - _mean;
        _mean += before / ++_steps;
        _squares += before * (loss - _mean);
    }

    /// <summary>The rows of such steps.</summary>
    public void Add(SplitTable rows) => _rows.Add(rows);

    /// <summary>Ends a window; whether the network now has its best weights again.</summary>
    public bool EndWindow()
    {
        var (loss, least) = (_mean, Errors * Math.Sqrt(_squares / _steps / _steps));
        var rows = _rows.ToList();
        _rows.Clear();
        (_steps, _mean, _squares) = (0, 0, 0);
        if (loss > _bestLoss + least && _useless < Patience)
        {
            var present = network.Parameters.ToArrays();
            network.Parameters.Set(_best);
            var past =
                rows.Sum(table => evaluate(table).Compute()[MetricNames.Loss] * table.Rows)
                / rows.Sum(table => table.Rows);
            if (past < loss - least)
                return true;
            network.Parameters.Set(present);
            _useless++;
            return false;
        }
        if (loss <= _bestLoss || _useless >= Patience)
            (_best, _bestLoss) = (network.Parameters.ToArrays(), loss);
        _useless = 0;
        return false;
    }
}
