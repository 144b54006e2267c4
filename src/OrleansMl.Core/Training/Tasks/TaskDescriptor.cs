using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Tasks;

/// <summary>
/// A named task: an output type that brings its own metrics, checks and plan. <see cref="TaskRegistry"/> lists one descriptor per task,
/// and shared code asks the descriptor instead of naming the task.
/// </summary>
public abstract class TaskDescriptor
{
    private protected TaskDescriptor() { }

    /// <summary>The output type that selects the task.</summary>
    public abstract FeatureType Type { get; }

    /// <summary>The type as configurations and signatures spell it.</summary>
    public string Key => field ??= JsonNamingPolicy.SnakeCaseLower.ConvertName($"{Type}");

    /// <summary>The metrics other than the loss, the most informative first.</summary>
    public abstract IReadOnlyList<MetricInfo> Metrics { get; }

    /// <summary>The metric by which a model is compared with its baseline.</summary>
    public virtual string Score => Metrics[0].Name;

    /// <summary>The baseline, as words that follow "better than".</summary>
    public abstract string Baseline { get; }

    /// <summary>Describes a target that is not a column of the dataset; null if it is one.</summary>
    internal virtual string? DescribeMissingTarget(string column, DatasetManifest dataset) => null;

    /// <summary>Reports the settings that do not suit the task.</summary>
    internal abstract void Check(TrainingConfig config, DocumentParseContext reading);

    /// <summary>Reports a dataset or a start version that the task cannot be trained with.</summary>
    internal abstract void Check(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        DocumentParseContext reading
    );
}
