using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Tasks.Classification;

/// <summary>Predicts a class.</summary>
internal sealed class ClassificationTask : TaskDescriptor
{
    public override FeatureType Type => FeatureType.Category;

    public override string Key => "classification";

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [CommonMetrics.Accuracy, CommonMetrics.LogLoss];

    public override string Baseline => "always predicting the most frequent class";

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new ClassificationEvaluator(signature);
}
