using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving;

/// <summary>A request to a model version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.InferenceRequest")]
public sealed record InferenceRequest
{
    /// <summary>The request ID, echoed in the response.</summary>
    [Id(0)]
    public string? Id { get; init; }

    /// <summary>The input tensors, which must cover all of the model's inputs.</summary>
    [Id(1)]
    public required IReadOnlyList<InferenceTensor> Inputs { get; init; }

    /// <summary>The names of the outputs to return. An empty list requests all outputs.</summary>
    [Id(2)]
    public IReadOnlyList<string> Outputs { get; init; } = [];

    /// <summary>The request's parameters.</summary>
    [Id(3)]
    public InferenceParameters Parameters { get; init; } = InferenceParameters.None;

    /// <summary>
    /// The pooled memory that holds the input tensors, or null if the tensors use ordinary garbage-collected memory. The caller releases
    /// the pooled memory when the response arrives or the request is cancelled. If you need the inputs for longer, call
    /// <see cref="TensorMemory.Hold"/> before the memory is released. This property is not serialized.
    /// </summary>
    [JsonIgnore]
    [field: NonSerialized]
    public TensorMemory? Memory { get; init; }
}
