namespace OrleansMl.Contracts.Serving;

/// <summary>A state tensor of a sequence: a model output of one request that becomes a model input of the next request.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SequenceStateSpec")]
public sealed record SequenceStateSpec
{
    /// <summary>The model input that receives the sequence's state. Callers do not send the state input.</summary>
    [Id(0)]
    public required string Input { get; init; }

    /// <summary>The model output that produces the sequence's state. Its datatype must match that of the input that receives the state.</summary>
    [Id(1)]
    public required string Output { get; init; }

    /// <summary>
    /// The shape of the initial state, with at most 16 dimensions, each of size 1 or more. Null selects the shape of the model input,
    /// with size 1 for each variable dimension.
    /// </summary>
    [Id(2)]
    public IReadOnlyList<long>? Shape { get; init; }

    /// <summary>
    /// The values of the initial state in row-major order: one per element, or a single value for all elements. Null initializes the
    /// state with zeros or empty strings. Initial values are not allowed for a state of datatype BYTES.
    /// </summary>
    [Id(3)]
    public IReadOnlyList<double>? Initial { get; init; }
}
