using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Entities;

/// <summary>Finds labeled spans in a text.</summary>
internal sealed class TokenClassificationTask : GraphTask
{
    public override FeatureType Type => FeatureType.TokenClassification;

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [
        new(MetricNames.EntityF1, "entity F1"),
        new(MetricNames.EntityPrecision, "entity precision"),
        new(MetricNames.EntityRecall, "entity recall"),
    ];

    internal override PlannedObjective? Plan(TrainingConfig config, ObjectiveRequest request) =>
        TokenClassificationPlanner.Plan(request);
}
