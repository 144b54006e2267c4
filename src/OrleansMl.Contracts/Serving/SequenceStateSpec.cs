namespace OrleansMl.Contracts.Serving;

/// <summary>
/// A tensor that carries state through a sequence of requests. The model outputs it in one request and receives it as an input in the
/// next.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.SequenceStateSpec")]
public sealed record SequenceStateSpec
{
    /// <summary>The model input that receives the sequence's state. Callers do not send the state input.</summary>
    [Id(0)]
    public required string Input { get; init; }

    /// <summary>The model output that produces the sequence's state. It must have the same datatype as the corresponding state input.</summary>
    [Id(1)]
    public required string Output { get; init; }

    /// <summary>
    /// The shape of the initial state, with at most 16 dimensions, each of size 1 or more. Null selects the shape of the model input,
    /// with size 1 for each variable dimension.
    /// </summary>
    [Id(2)]
    public IReadOnlyList<long>? Shape { get; init; }

    /// <summary>
    /// The values of the initial state in row-major order. You can also give a single value, which fills the whole tensor. Null
    /// initializes the state with zeros or empty strings. Initial values are not allowed for a state of datatype BYTES.
    /// </summary>
    [Id(3)]
    public IReadOnlyList<double>? Initial { get; init; }
}
