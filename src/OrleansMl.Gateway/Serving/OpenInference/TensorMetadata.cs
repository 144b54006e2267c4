using System.Text.Json.Serialization;

namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>An input or output of a model.</summary>
internal sealed record TensorMetadata
{
    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>What its values are.</summary>
    public required string Datatype { get; init; }

    /// <summary>Its dimensions; -1 is any.</summary>
    public required IReadOnlyList<long> Shape { get; init; }

    /// <summary>Present only for an input that takes image files, with the <c>content_type</c> <c>image/*</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Parameters { get; init; }
}
