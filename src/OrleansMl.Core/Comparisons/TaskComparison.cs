using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Comparisons;

/// <summary>Compares two versions by the metrics of their <see cref="TableTask"/>. Not thread-safe.</summary>
internal sealed class TaskComparison(TableTask task)
{
    private readonly TaskMetrics _model = task.CreateMetrics()!;
    private readonly TaskMetrics _other = task.CreateMetrics()!;
    private readonly Dictionary<string, int> _groups = [];

    public void Add(TaskScore model, TaskScore? other, string? group)
    {
        _groups.TryAdd(group ?? "", _groups.Count);
        _model.Add(model.Score, model.Target, _groups[group ?? ""]);
        if (other is { } compared)
            _other.Add(compared.Score, compared.Target, _groups[group ?? ""]);
    }

    public SliceScore ToScore(string slice)
    {
        var gains = new PairedLossDifferences();
        foreach (var (own, other) in _model.Losses().Zip(_other.Losses()))
            gains.Add(other - own, key: null);

        var (noise, pValue) = gains.Test();
        return new()
        {
            Slice = slice,
            Rows = _model.Total,
            Metrics = _model.Compute(),
            Against = _other.Compute(),
            Baseline = _model.ComputeBaseline(),
            Gain = gains.Mean,
            Loss = gains.Mean is null ? null : $"1 − {MetricCatalog.WordsOf(_model.Main.Name)}",
            Noise = noise,
            PValue = pValue,
        };
    }
}
