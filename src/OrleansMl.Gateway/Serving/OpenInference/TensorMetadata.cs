using System.Text.Json.Serialization;

namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>An input or output of a model.</summary>
internal sealed record TensorMetadata
{
    /// <summary>The tensor name.</summary>
    public required string Name { get; init; }

    /// <summary>The element type.</summary>
    public required string Datatype { get; init; }

    /// <summary>The tensor dimensions; -1 marks a dynamic dimension.</summary>
    public required IReadOnlyList<long> Shape { get; init; }

    /// <summary>Present only for an input that takes image files, with the <c>content_type</c> <c>image/*</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Parameters { get; init; }
}
