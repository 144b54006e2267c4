using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Tasks;

/// <summary>A task that fits trees to the columns of a table. Its <see cref="TaskPlan"/> says how predictions are decoded.</summary>
public abstract class TableTask : TaskDescriptor
{
    /// <summary>The path of the task's output in a configuration.</summary>
    private protected const string Path = "output_features[0]";

    private protected TableTask() { }

    /// <summary>Whether the task can be cross-validated, as the trials of a search are.</summary>
    internal bool HasFolds => Accepts("cross_validation");

    private protected override IEnumerable<string> Unsupported => ["start_from", $"{Path}.weight"];

    /// <summary>Returns the columns that <c>input_features: all</c> leaves out, besides the target.</summary>
    private protected virtual IEnumerable<string> OwnColumns(OutputFeatureConfig output) => [];

    /// <summary>Resolves <c>input_features: all</c>.</summary>
    internal virtual (
        TrainingConfig Config,
        IReadOnlyList<ChosenKey> Chosen,
        IReadOnlyList<string> Notes
    ) ListInputs(TrainingConfig config, DatasetManifest dataset, DocumentParseContext reading) =>
        ListAllBut(OwnColumns(config.Outputs[0]), config, dataset, reading);

    /// <summary>Plans the output. Returns null when errors were reported.</summary>
    internal abstract HeadPlan? Plan(TrainingConfig config, PlannedColumns columns);

    /// <summary>Applies the task's defaults to a valid plan.</summary>
    internal virtual TrainingPlan Complete(TrainingPlan plan, TrainingConfig config) => plan;

    internal override void Check(TrainingConfig config, DocumentParseContext reading)
    {
        if (config.Outputs.Count > 1)
            reading.ReportKey(
                "output_features",
                $"an output of type {Key} must be the only one, got {config.Outputs.Count} outputs."
            );
        if (config.ModelType is not ModelType.Trees)
            reading.ReportKey("model_type", $"'type: {Key}' trains trees; remove this setting.");

        if (Supports(TaskCapability.Updates))
            CheckUpdate(config, reading);
        foreach (var key in Unsupported.Where(reading.Places.ContainsKey))
            reading.ReportKey(key, $"this setting does not apply to 'type: {Key}'; remove it.");
    }

    internal override void Check(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        DocumentParseContext reading
    )
    {
        if (
            Supports(TaskCapability.Updates)
            && start is not null
            && start.Plan.Heads.All(head => head.Task?.Descriptor != this)
        )
            reading.ReportKey(
                "",
                "start_from",
                $"expected a version of 'type: {Key}', but {start.Version} has another type."
            );
        if (config.Privacy is not null)
            reading.ReportKey(
                $"{Path}.type",
                $"'type: {Key}' cannot be trained with differential privacy."
            );
    }

    /// <summary>Reports a setting of the output that is missing.</summary>
    private protected void Require(string key, string meaning, DocumentParseContext reading)
    {
        if (!reading.Places.ContainsKey($"{Path}.{key}"))
            reading.ReportKey(Path, "type", $"'type: {Key}' needs the key '{key}': {meaning}.");
    }

    /// <summary>Returns why a column is missing or of the wrong kind, or null.</summary>
    /// <param name="kind">The kind to suggest for the import.</param>
    private protected static string? FindColumnProblem(
        DatasetManifest dataset,
        string name,
        ColumnKind[] kinds,
        string expected,
        string kind
    ) =>
        dataset.Schema.FirstOrDefault(column => column.Name == name) switch
        {
            null =>
                $"{dataset.Id} has no column '{name}'{NearestName.Hint(name, [.. dataset.Schema.Select(each => each.Name)])}",
            var column when !kinds.Contains(column.Kind) =>
                $"expected {expected} in '{name}', got {DatasetSchemas.Describe(column)}. Import the dataset with --column {name}={kind}.",
            _ => null,
        };

    /// <summary>Resolves <c>input_features: all</c> without some columns.</summary>
    private protected static (
        TrainingConfig,
        IReadOnlyList<ChosenKey>,
        IReadOnlyList<string>
    ) ListAllBut(
        IEnumerable<string> columns,
        TrainingConfig config,
        DatasetManifest dataset,
        DocumentParseContext reading
    ) =>
        config.InputsExcept is not { } except
            ? (config, [], [])
            : AllInputs.List(
                config with
                {
                    InputFeatures = config.InputFeatures with { Except = [.. except, .. columns] },
                },
                dataset,
                reading
            );

    private void CheckUpdate(TrainingConfig config, DocumentParseContext reading)
    {
        if (config.Refit is false)
            reading.ReportKey(
                "refit",
                $"'type: {Key}' always learns the rows that scored it; remove this setting."
            );
        if (config is { StartFrom: not null, Rows: TrainingRowScope.All })
            reading.ReportKey(
                "start_from",
                $"'type: {Key}' continues a version only on new rows; add 'rows: new', or remove this setting."
            );
    }
}
