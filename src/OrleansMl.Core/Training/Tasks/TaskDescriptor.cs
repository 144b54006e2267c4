using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Tasks;

/// <summary>
/// What a version does: classification, regression, or a named task, which is an output type with its own checks and plan.
/// <see cref="TaskRegistry"/> has one descriptor per task, and shared code asks the descriptor instead of naming the task.
/// </summary>
public abstract class TaskDescriptor
{
    private protected TaskDescriptor() { }

    /// <summary>The output type that selects the task.</summary>
    public abstract FeatureType Type { get; }

    /// <summary>The type as configurations and signatures spell it.</summary>
    public virtual string Key => field ??= JsonNamingPolicy.SnakeCaseLower.ConvertName($"{Type}");

    /// <summary>The metrics other than the loss, the most informative first.</summary>
    public abstract IReadOnlyList<MetricInfo> Metrics { get; }

    /// <summary>The metric by which a model is compared with its baseline.</summary>
    public virtual string Score => Metrics[0].Name;

    /// <summary>The baseline, as words that follow "better than".</summary>
    public abstract string Baseline { get; }

    /// <summary>Whether the task is neither classification nor regression.</summary>
    public bool IsNamed => this is GraphTask or TableTask;

    /// <summary>Whether the final model is always trained on the validation rows too.</summary>
    public virtual bool FitsValidationRows => false;

    /// <summary>Interprets the scores of versions if they come from windows of time; null if they come from rows.</summary>
    public virtual IWindowScoring? Windows => null;

    /// <summary>Defines the feature views that versions read by themselves; null if there are none.</summary>
    internal virtual ITaskViewSource? Views => null;

    /// <summary>Whether the model learns the distribution of the inputs, including that of a constant one. Labels then only evaluate it.</summary>
    internal virtual bool IsUnsupervised => false;

    /// <summary>The settings that the task rejects, by their paths in a configuration.</summary>
    private protected virtual IEnumerable<string> Unsupported => [];

    /// <summary>Returns why the task lacks a capability, as a phrase for a message; null if it has it.</summary>
    public virtual string? FindObstacle(TaskCapability capability) =>
        capability switch
        {
            TaskCapability.Updates when IsNamed => $"the output type {Key}",
            TaskCapability.Withdrawals => "only a recommender has items",
            _ => null,
        };

    /// <summary>Returns whether the task has a capability.</summary>
    public bool Supports(TaskCapability capability) => FindObstacle(capability) is null;

    /// <summary>Returns whether a configuration of the task may have a setting.</summary>
    internal bool Accepts(string path) => !Unsupported.Contains(path);

    /// <summary>Lists the problems of the serving policy's settings that belong to this task, whichever model has the policy.</summary>
    internal virtual IEnumerable<string> CheckPolicy(ServingPolicy policy) => [];

    /// <summary>Returns whether a change in the distribution of an input or output counts as drift.</summary>
    internal virtual bool CanDrift(ModelSignature signature, TensorSignature tensor) => true;

    /// <summary>Creates the evaluator of a version that has this task.</summary>
    internal abstract TaskEvaluator CreateEvaluator(ModelSignature signature);

    /// <summary>Returns whether a signature that names no task, such as an imported one, has this task's inputs and outputs.</summary>
    internal virtual bool Recognizes(ModelSignature signature) => false;

    /// <summary>Returns how a dataset's rows are scored together; null if each row is scored alone.</summary>
    /// <param name="output">Null for an imported version.</param>
    /// <exception cref="Contracts.InvalidInputException">The version cannot be scored on a dataset.</exception>
    internal virtual RowContext? FindRowContext(
        ModelSignature signature,
        OutputFeatureConfig? output
    ) => output?.Query is { } query ? new(query) : null;

    /// <summary>Describes a target that is not a column of the dataset; null if it is one.</summary>
    internal virtual string? DescribeMissingTarget(string column, DatasetManifest dataset) => null;

    /// <summary>Reports the settings that do not suit the task.</summary>
    internal virtual void Check(TrainingConfig config, DocumentParseContext reading) { }

    /// <summary>Reports a dataset or a start version that the task cannot be trained with.</summary>
    internal virtual void Check(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        DocumentParseContext reading
    ) { }
}
