using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Comparisons;

/// <summary>Sums up two models' predictions for the same rows. Not thread-safe.</summary>
/// <param name="name">The slice's name.</param>
/// <param name="maxScores">The most probabilities to keep per model. The default is small because there may be hundreds of slices.</param>
internal sealed class SliceComparisonAccumulator(string name, long maxScores = 1024 * 1024)
{
    private readonly VersionMetricsAccumulator _model = new(maxScores);
    private readonly VersionMetricsAccumulator _other = new(maxScores);
    private readonly PairedLossDifferences _gains = new();
    private string? _loss;
    private TaskComparison? _task;

    public void Add(ScoredPrediction model, ScoredPrediction? other)
    {
        if (model.Task is { } score)
        {
            (_task ??= new(score.Task)).Add(score, other?.Task, model.Key?.Group);
            return;
        }

        _model.Add(model);
        if (other is not { } compared)
            return;

        _other.Add(compared);
        _gains.Add(model.GainOver(compared), model.Key);
        _loss ??= model.NameLoss(compared);
    }

    public SliceScore ToScore()
    {
        if (_task is not null)
            return _task.ToScore(name);

        var (noise, pValue) = _gains.Test();
        return new()
        {
            Slice = name,
            Rows = _model.Rows,
            Metrics = _model.Metrics(),
            PositiveClass = _model.PositiveClass,
            Against = _other.Metrics(),
            Baseline = _model.BaselineMetrics(),
            Gain = _gains.Mean,
            Loss = _loss,
            Noise = noise,
            PValue = pValue,
        };
    }
}
