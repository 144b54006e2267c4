using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Services.Training.Distributed;

/// <summary>What a slot's steps changed in a round.</summary>
/// <param name="Round">The round.</param>
/// <param name="Place">The slot's place among those that were asked for.</param>
/// <param name="Content">The file.</param>
[GenerateSerializer, Immutable]
[Alias("oml.SharedChange")]
internal sealed record SharedChange(
    [property: Id(0)] int Round,
    [property: Id(1)] int Place,
    [property: Id(2)] ArtifactId Content
);
