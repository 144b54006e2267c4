using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.OwnLosses;

/// <summary>Minimizes an output of an imported graph.</summary>
internal sealed class OwnLossTask : GraphTask
{
    public override FeatureType Type => FeatureType.Loss;

    public override IReadOnlyList<MetricInfo> Metrics { get; } = [];

    public override string Score => MetricNames.Loss;

    internal override ColumnKind? TargetKind => null;

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new LossEvaluator();

    internal override string DescribeMissingTarget(string column, DatasetManifest dataset) =>
        "computed by the graph";

    internal override void Check(TrainingConfig config, DocumentParseContext reading)
    {
        base.Check(config, reading);
        if (reading.Places.ContainsKey("output_features[0].column"))
            reading.ReportKey(
                "output_features[0].column",
                "a loss is an output of the graph, and its targets are inputs; list the column under input_features."
            );
    }

    internal override PlannedObjective? Plan(TrainingConfig config, ObjectiveRequest request) =>
        OwnLoss.Plan(request);
}
