using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Reports;

/// <summary>The metrics and location of a stored report, without any rows. It is also the result of a <c>report</c> task.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ReportSummary")]
public sealed record ReportSummary
{
    /// <summary>The version that the report describes.</summary>
    [Id(0)]
    public required ModelVersionId Model { get; init; }

    /// <summary>Whether it is the full report.</summary>
    [Id(1)]
    public required bool IsFull { get; init; }

    /// <summary>The <see cref="ModelReport"/> as JSON.</summary>
    [Id(2)]
    public required ArtifactId Artifact { get; init; }

    /// <summary>The evaluated dataset version; null if no rows were available.</summary>
    [Id(3)]
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>See <see cref="ModelReport.IsHeldOut"/>.</summary>
    [Id(4)]
    public bool? IsHeldOut { get; init; }

    /// <summary>The metrics, by section and then by name.</summary>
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

    /// <summary>The description of each metric, by its full name.</summary>
    [Id(11)]
    public IReadOnlyDictionary<string, string> Titles { get; init; } =
        new Dictionary<string, string>();

    /// <summary>See <see cref="ModelReport.TrainingDataset"/>.</summary>
    [Id(12)]
    public DatasetVersionId? TrainingDataset { get; init; }

    /// <summary>See <see cref="ModelReport.Split"/>.</summary>
    [Id(13)]
    public string? Split { get; init; }
}
