using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.LanguageModels;

/// <summary>Adds the perplexity, which orders versions as their loss does.</summary>
internal sealed class LanguageModelEvaluator : LossEvaluator
{
    public override MetricEstimate? Estimate(MetricSums sums, string name) =>
        name is MetricNames.Perplexity && sums[MetricNames.Loss].Estimate() is { } loss
            ? new(Math.Min(Math.Exp(loss.Value), double.MaxValue), null, loss.Units)
            : base.Estimate(sums, name);

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [MetricNames.Perplexity, MetricNames.Loss];
}
