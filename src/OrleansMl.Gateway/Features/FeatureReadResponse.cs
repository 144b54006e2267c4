using System.Text.Json;

namespace OrleansMl.Gateway.Features;

/// <summary>The response to a feature read, with values keyed by feature name.</summary>
internal sealed record FeatureReadResponse
{
    /// <summary>The snapshot that all values come from.</summary>
    public required long Snapshot { get; init; }

    /// <summary>One object per requested row, in request order.</summary>
    public required IReadOnlyList<IReadOnlyDictionary<string, JsonElement>> Rows { get; init; }
}
