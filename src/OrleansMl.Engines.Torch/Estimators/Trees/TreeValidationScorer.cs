using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>Scores held-out rows incrementally after each tree, for early stopping.</summary>
internal sealed class TreeValidationScorer
{
    private readonly HeadPlan _head;
    private readonly SplitTable _rows;
    private readonly int _index;
    private readonly double[] _scores;
    private int _iterations;

    public TreeValidationScorer(HeadPlan head, HeadTrees before, SplitTable rows, int index)
    {
        _head = head;
        _rows = rows;
        _index = index;
        _scores = before.Predict(rows);
        if (rows.Targets[index].Offsets is { } offsets)
            _scores = [.. _scores.Zip(offsets, (score, offset) => score + offset)];
        Loss = Score();
    }

    /// <summary>The loss after the last tree.</summary>
    public double Loss { get; private set; }

    /// <summary>Adds the booster's first iterations, as far as they have not been added yet, and returns the loss.</summary>
    public double AdvanceTo(Booster booster, int iterations)
    {
        if (iterations == _iterations)
            return Loss;

        var count = iterations - _iterations;
        FittedTrees.Add(booster, _rows, 0, _rows.Rows, _iterations, count, _scores);
        _iterations = iterations;
        Loss = Score();
        return Loss;
    }

    private double Score()
    {
        var prediction = FittedTrees.Answer(_head, _scores).WithExposures(_rows, _index, 0);
        if (_head.Task is null)
            return PredictionScorer.Loss(_head, prediction, _rows.Targets[_index], 0);

        var metrics = new ModelMetrics([_head]);
        PredictionScorer.Add([_head], [prediction], _rows, 0, [metrics]);
        return metrics.Compute()[MetricNames.Loss];
    }
}
