using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Tasks;

/// <summary>A task that fine-tunes an imported graph, with a loss that is computed inside it: see <see cref="Objective"/>.</summary>
public abstract class GraphTask : TaskDescriptor
{
    // These settings need predictions of a target, which an objective does not have.
    private protected override IEnumerable<string> Unsupported =>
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

    private protected GraphTask() { }

    /// <inheritdoc/>
    public override string Baseline => "before training";

    /// <summary>The kind of column in which devices hold the target; null if the task has no target column.</summary>
    internal virtual ColumnKind? TargetKind => ColumnKind.Text;

    /// <summary>Chooses the columns of <c>input_features: all</c>; null matches them to the graph's inputs.</summary>
    /// <param name="available">The columns that are neither targets nor excluded.</param>
    internal virtual List<DatasetColumn>? ChooseInputs(
        List<DatasetColumn> available,
        DatasetManifest dataset,
        OutputFeatureConfig output,
        ModelSignature start
    ) => null;

    /// <summary>Plans the objective, which also says how predictions are decoded. Returns null when errors were reported.</summary>
    internal abstract PlannedObjective? Plan(TrainingConfig config, ObjectiveRequest request);

    internal override void Check(TrainingConfig config, DocumentParseContext reading)
    {
        if (config.Outputs.Count > 1)
            reading.ReportKey(
                "output_features",
                "a graph's own loss or a named task must be the only output. To combine several losses, deploy a model that returns their sum."
            );
        foreach (var key in Unsupported.Where(reading.Places.ContainsKey))
            reading.ReportKey(
                key,
                "this setting does not apply to a graph's own loss or a named task; remove it."
            );
    }

    internal override void Check(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        DocumentParseContext reading
    )
    {
        if (start?.Graph is null)
            reading.ReportKey(
                "output_features[0].type",
                "this type trains an imported or deployed model; name one in start_from."
            );
    }
}
