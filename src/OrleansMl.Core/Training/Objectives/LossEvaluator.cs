using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>Evaluates an <see cref="Objective"/> by its loss. A row's statistics begin with its summed loss and its weight, which are 0 for a served prediction.</summary>
public class LossEvaluator : TaskEvaluator
{
    internal const int Loss = 0;
    internal const int Weight = 1;

    public override IReadOnlyList<MetricInfo> Deciding { get; } = [CommonMetrics.Loss];

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        var loss = 0.0;
        var weight = 0.0;
        foreach (var row in unit)
        {
            loss += row[Loss];
            weight += row[Weight];
        }

        sums.Add(MetricNames.Loss, loss, weight);
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [MetricNames.Loss];
}
