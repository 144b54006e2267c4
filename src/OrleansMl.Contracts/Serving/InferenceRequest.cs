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

    /// <summary>All the model's inputs.</summary>
    [Id(1)]
    public required IReadOnlyList<InferenceTensor> Inputs { get; init; }

    /// <summary>The requested outputs; empty means all.</summary>
    [Id(2)]
    public IReadOnlyList<string> Outputs { get; init; } = [];

    /// <summary>The request's parameters.</summary>
    [Id(3)]
    public InferenceParameters Parameters { get; init; } = InferenceParameters.None;

    /// <summary>
    /// The owner of the inputs' memory; null if it is garbage-collected. The caller releases the memory when it receives the response or
    /// cancels. Code that reads the inputs after that point must hold its own reference. This property is not serialized.
    /// </summary>
    [JsonIgnore]
    [field: NonSerialized]
    public TensorMemory? Memory { get; init; }
}
