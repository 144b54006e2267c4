using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Services.Training.Distributed;

/// <summary>A training round, as announced to the slots.</summary>
/// <param name="Round">The round number, from 1. 0 means training has ended.</param>
/// <param name="Step">Each slot's step count at the start of the round.</param>
/// <param name="Until">Each slot's step count at the end of the round.</param>
/// <param name="Weights">The round's initial weights.</param>
[GenerateSerializer, Immutable]
[Alias("oml.SharedRound")]
internal sealed record SharedRound(
    [property: Id(0)] int Round,
    [property: Id(1)] long Step,
    [property: Id(2)] long Until,
    [property: Id(3)] ArtifactId Weights
);
