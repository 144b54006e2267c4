using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Tasks.Regression;

/// <summary>Predicts numbers.</summary>
internal sealed class RegressionTask : TaskDescriptor
{
    public override FeatureType Type => FeatureType.Number;

    public override string Key => "regression";

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [CommonMetrics.Rmse, CommonMetrics.Mae];

    public override string Baseline => "always predicting the mean";

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new RegressionEvaluator();
}
