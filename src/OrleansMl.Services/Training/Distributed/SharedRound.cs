using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Services.Training.Distributed;

/// <summary>A round as the slots hear of it.</summary>
/// <param name="Round">Its number, from 1; 0: the training is over.</param>
/// <param name="Step">Steps that each has done before.</param>
/// <param name="Until">Steps that each has done at its end.</param>
/// <param name="Weights">What it begins with.</param>
[GenerateSerializer, Immutable]
[Alias("oml.SharedRound")]
internal sealed record SharedRound(
    [property: Id(0)] int Round,
    [property: Id(1)] long Step,
    [property: Id(2)] long Until,
    [property: Id(3)] ArtifactId Weights
);
