using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Tasks.Anomalies;

/// <summary>Finds unusual rows with an isolation forest (Liu, Ting and Zhou 2008). Labels, if there are any, only evaluate it.</summary>
internal sealed class AnomalyTask : TableTask
{
    public static MetricInfo Rate { get; } =
        new(MetricNames.AnomalyRate, "flagged fraction") { Target = MetricTarget.Nominal };

    public override FeatureType Type => FeatureType.Anomaly;

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [
        CommonMetrics.RocAuc,
        CommonMetrics.PrAuc,
        CommonMetrics.Precision,
        CommonMetrics.Recall,
        Rate,
    ];

    public override string Baseline => "random scores";

    internal override bool IsUnsupervised => true;

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new AnomalyEvaluator();

    internal override string? DescribeMissingTarget(string column, DatasetManifest dataset) =>
        dataset.Schema.Any(each => each.Name == column) ? null : "trained without labels";

    internal override void Check(TrainingConfig config, DocumentParseContext reading)
    {
        base.Check(config, reading);
        foreach (
            var key in reading.Places.Keys.Where(key =>
                key.StartsWith("trees.", StringComparison.Ordinal) && key != "trees.num_iterations"
            )
        )
            reading.ReportKey(
                key,
                "an isolation forest has only the setting num_iterations, its number of trees; remove this one."
            );
        if (config.Trees.NumIterations > AnomalyPlan.MaxTrees)
            reading.ReportKey(
                "trees",
                "num_iterations",
                $"expected at most {AnomalyPlan.MaxTrees:N0} trees for an isolation forest, got {config.Trees.NumIterations:N0}."
            );
    }

    internal override void Check(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        DocumentParseContext reading
    )
    {
        base.Check(config, dataset, start, reading);
        var column = config.Outputs[0].Column;
        if (
            config.CrossValidation is not null
            && DescribeMissingTarget(column, dataset) is not null
        )
            reading.ReportKey(
                "cross_validation",
                $"the folds of an anomaly model are scored against labels, but {dataset.Id} has no column '{column}'. Name a boolean column under 'column', or remove this setting."
            );
    }

    internal override HeadPlan? Plan(TrainingConfig config, PlannedColumns columns)
    {
        var output = config.Outputs[0];
        var hasLabels =
            config.HasKey($"{Path}.column") || columns.KindOf(output.Column) is not null;
        var labels = hasLabels ? columns.Find(output.Column, FeatureType.Binary, Path) : null;
        if (hasLabels && (labels is null || BinaryCounts.Of(labels) is null))
            return null;

        return new HeadPlan
        {
            Name = output.Name,
            Column = output.Column,
            Source = labels?.Column,
            Type = Type,
            Layers = [],
            Loss = LossKind.InGraph,
            Task = new AnomalyPlan(output.Rate),
        };
    }

    internal override TrainingPlan Complete(TrainingPlan plan, TrainingConfig config) =>
        plan with
        {
            Diagnoses = false,
        };
}
