using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>Rejects the settings that need predictions of a target, which an <see cref="Objective"/> does not have.</summary>
internal static class ObjectiveRules
{
    private static readonly string[] Unsupported =
    [
        "online",
        "consolidation",
        "distillation",
        "trainer.adversarial",
        "start_from.cut",
        "start_from.pooling",
        "start_from.take",
        "output_features[0].weight",
    ];

    public static void Check(TrainingConfig config, DocumentParseContext reading)
    {
        if (!config.HasObjective)
            return;

        if (config.Outputs.Count > 1)
            reading.ReportKey(
                "output_features",
                "a graph's own loss or a named task must be the only output. To combine several losses, deploy a model that returns their sum."
            );
        if (
            config.Outputs[0].Type is FeatureType.Loss
            && reading.Places.ContainsKey("output_features[0].column")
        )
            reading.ReportKey(
                "output_features[0].column",
                "a loss is an output of the graph, and its targets are inputs; list the column under input_features."
            );

        foreach (var key in Unsupported.Where(reading.Places.ContainsKey))
            reading.ReportKey(
                key,
                "this setting does not apply to a graph's own loss or a named task; remove it."
            );
    }

    /// <summary>Reports a start version or a dataset that an objective cannot be trained with.</summary>
    public static void Check(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        DocumentParseContext reading
    )
    {
        if (!config.HasObjective)
            return;

        if (start?.Graph is null)
            reading.ReportKey(
                "output_features[0].type",
                "this type trains an imported or deployed model; name one in start_from."
            );
        if (dataset.Policy is not null)
            reading.ReportKey(
                "output_features[0].type",
                $"'{dataset.Id.Name}' is private, and a graph's own loss has no bound with which it could be reported privately."
            );
    }
}
