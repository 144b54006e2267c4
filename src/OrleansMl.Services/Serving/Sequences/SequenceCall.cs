using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Serving.Sequences;

/// <summary>A request sent to its sequence's grain.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SequenceCall")]
internal sealed record SequenceCall
{
    /// <summary>The version to use if this request starts the sequence.</summary>
    [Id(0)]
    public required ModelVersionId Version { get; init; }

    [Id(1)]
    public required SequencePolicy Policy { get; init; }

    [Id(2)]
    public required InferenceRequest Request { get; init; }
}
