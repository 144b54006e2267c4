using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Reports;

/// <summary>
/// A summary of a stored model report. It contains the metrics and the report's artifact ID, but no rows from the dataset. A
/// <c>report</c> task returns this summary as its result.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.ReportSummary")]
public sealed record ReportSummary
{
    /// <summary>The version that the report describes.</summary>
    [Id(0)]
    public required ModelVersionId Model { get; init; }

    /// <summary>Whether the stored report is the full report rather than the short one.</summary>
    [Id(1)]
    public required bool IsFull { get; init; }

    /// <summary>The ID of the artifact that contains the <see cref="ModelReport"/> as JSON.</summary>
    [Id(2)]
    public required ArtifactId Artifact { get; init; }

    /// <summary>The evaluated dataset version; null if no rows were available.</summary>
    [Id(3)]
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>True if the evaluated rows were held out from training, or null if unknown; see <see cref="ModelReport.IsHeldOut"/>.</summary>
    [Id(4)]
    public bool? IsHeldOut { get; init; }

    /// <summary>The report's metrics, keyed first by section name and then by metric name.</summary>
    [Id(5)]
    public required IReadOnlyDictionary<
        string,
        IReadOnlyDictionary<string, double>
    > Metrics { get; init; }

    /// <summary>The number of critical findings.</summary>
    [Id(6)]
    public int Critical { get; init; }

    /// <summary>The number of findings that are warnings.</summary>
    [Id(7)]
    public int Warnings { get; init; }

    /// <summary>The names of the sections that ended with an error.</summary>
    [Id(8)]
    public IReadOnlyList<string> FailedSections { get; init; } = [];

    /// <summary>The task definition that requested the report.</summary>
    [Id(9)]
    public required string Request { get; init; }

    /// <summary>When the report was computed.</summary>
    [Id(10)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The description of each metric, keyed by the metric's full name.</summary>
    [Id(11)]
    public IReadOnlyDictionary<string, string> Titles { get; init; } =
        new Dictionary<string, string>();

    /// <summary>
    /// The dataset version that contains the training rows. Set only if the model was evaluated on a different one; see
    /// <see cref="ModelReport.TrainingDataset"/>.
    /// </summary>
    [Id(12)]
    public DatasetVersionId? TrainingDataset { get; init; }

    /// <summary>The data split that was evaluated; see <see cref="ModelReport.Split"/>.</summary>
    [Id(13)]
    public string? Split { get; init; }

    /// <summary>The number of evaluated rows; 0 if unknown.</summary>
    [Id(14)]
    public int Rows { get; init; }

    /// <summary>Whether the report came with a model bundle. Its dataset is then unknown here, so only the model's own project may read it.</summary>
    [Id(30)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFromBundle { get; init; }
}
