using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Segmentation;

/// <summary>Classifies the pixels of an image.</summary>
internal sealed class SegmentationTask : GraphTask
{
    public override FeatureType Type => FeatureType.SemanticSegmentation;

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [SegmentationEvaluator.MeanIou, new(MetricNames.PixelAccuracy, "pixel accuracy")];

    internal override ColumnKind? TargetKind => ColumnKind.ImageFile;

    internal override bool Recognizes(ModelSignature signature) =>
        signature
            is {
                Inputs: [{ Preprocessed: true }],
                Outputs: [{ Name: MaskOutput.Mask, Datatype: "BYTES" }]
            };

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new SegmentationEvaluator(signature.ClassLabels);

    internal override PlannedObjective? Plan(TrainingConfig config, ObjectiveRequest request) =>
        SegmentationPlanner.Plan(request);
}
