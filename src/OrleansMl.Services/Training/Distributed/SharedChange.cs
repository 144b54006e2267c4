using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Services.Training.Distributed;

/// <summary>One slot's weight update for a round.</summary>
/// <param name="Place">The slot's rank among the requested slots.</param>
/// <param name="Content">The update file.</param>
[GenerateSerializer, Immutable]
[Alias("oml.SharedChange")]
internal sealed record SharedChange(
    [property: Id(0)] int Round,
    [property: Id(1)] int Place,
    [property: Id(2)] ArtifactId Content
);
