namespace OrleansMl.Contracts.Serving;

/// <summary>A state tensor: an output of one request that is an input of the next.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SequenceStateSpec")]
public sealed record SequenceStateSpec
{
    /// <summary>The model input that receives the state; callers do not send it.</summary>
    [Id(0)]
    public required string Input { get; init; }

    /// <summary>The model output that produces the state, with the same datatype.</summary>
    [Id(1)]
    public required string Output { get; init; }

    /// <summary>The initial shape: at most 16 dimensions, each at least 1. Null means the input's shape, with 1 for each variable dimension.</summary>
    [Id(2)]
    public IReadOnlyList<long>? Shape { get; init; }

    /// <summary>The initial values in row-major order: one per element, or a single value for all elements. Null means zeros or empty strings. Not allowed for BYTES.</summary>
    [Id(3)]
    public IReadOnlyList<double>? Initial { get; init; }
}
