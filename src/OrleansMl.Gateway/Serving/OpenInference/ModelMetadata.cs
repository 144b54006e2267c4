using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>The inputs and outputs of a model version.</summary>
internal sealed record ModelMetadata
{
    /// <summary>The model name.</summary>
    public required string Name { get; init; }

    /// <summary>The model version.</summary>
    public required IReadOnlyList<string> Versions { get; init; }

    /// <summary>The runtime that executes the model.</summary>
    public required string Platform { get; init; }

    /// <summary>The input tensors.</summary>
    public required IReadOnlyList<TensorMetadata> Inputs { get; init; }

    /// <summary>The output tensors.</summary>
    public required IReadOnlyList<TensorMetadata> Outputs { get; init; }

    /// <summary>The whole signature, with the task and the classes. Present only if the request has the header <c>Prefer: signature</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelSignature? Signature { get; init; }

    /// <summary>The classes that an application has trained the model with. Present only with the signature.</summary>
    [JsonPropertyName("row_classes")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowClasses? RowClasses { get; init; }

    /// <summary>The arms of the split or canary among which routing keys choose. Present only with the signature.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TrafficShare>? Split { get; init; }
}
