using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Scoring;

/// <summary>The result that a scoring job reports once it has scored all rows.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JobResult")]
public sealed record JobResult
{
    /// <summary>The attempt.</summary>
    [Id(0)]
    public required int Attempt { get; init; }

    /// <summary>
    /// The artifact that holds the model's response. Used when the job scores a stored inference request instead of a dataset.
    /// </summary>
    [Id(1)]
    public ArtifactId? Result { get; init; }

    /// <summary>The dataset version that the job created for the scored rows.</summary>
    [Id(2)]
    public DatasetVersionId? Dataset { get; init; }
}
