using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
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

    /// <summary>Whether a prediction depends on the history of the row's series, which the cluster adds as the last input.</summary>
    public virtual bool ReadsHistory => false;

    /// <summary>Whether the final model is always trained on the validation rows too.</summary>
    public virtual bool FitsValidationRows => false;

    /// <summary>Whether versions look inputs up in a feature view that is not joined to their training rows; see <see cref="FindView"/>.</summary>
    public virtual bool HasOwnView => false;

    /// <summary>Why a report cannot evaluate rows; null if it can.</summary>
    internal virtual string? ReportObstacle => null;

    /// <summary>Whether a configuration must have <c>input_features</c>.</summary>
    internal virtual bool HasInputFeatures => true;

    /// <summary>Whether the task's trainer always scores one fit and serves a refit, and continues a version with <c>rows: new</c>.</summary>
    internal virtual bool HasOwnUpdates => false;

    /// <summary>Returns whether a rule may compare two versions only after they are scored again on the same rows.</summary>
    public virtual bool NeedsRescoring(
        IReadOnlyList<Evaluation> candidate,
        IReadOnlyList<Evaluation> champion
    ) => false;

    /// <summary>Returns whether a change in the distribution of an input or output counts as drift.</summary>
    internal virtual bool CanDrift(ModelSignature signature, TensorSignature tensor) => true;

    /// <summary>Returns the task's own feature view, which a submission saves and publishes; null if it has none.</summary>
    internal virtual TaskView? FindView(TrainingConfig config) => null;

    /// <summary>Returns a request with what the model's serving policy adds to it.</summary>
    internal virtual InferenceRequest ApplyPolicy(ServingPolicy policy, InferenceRequest request) =>
        request;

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

    /// <summary>Returns how many future steps have metrics of their own.</summary>
    internal virtual int CountSteps(ModelSignature signature) => 0;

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
