using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Segmentation;

/// <summary>Classifies the pixels of an image.</summary>
internal sealed class SegmentationTask : GraphTask
{
    public override FeatureType Type => FeatureType.SemanticSegmentation;

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [new(MetricNames.MeanIou, "mean IoU"), new(MetricNames.PixelAccuracy, "pixel accuracy")];

    internal override ColumnKind? TargetKind => ColumnKind.ImageFile;

    internal override PlannedObjective? Plan(TrainingConfig config, ObjectiveRequest request) =>
        SegmentationPlanner.Plan(request);
}
