using System.Text.Json;

namespace OrleansMl.Gateway.Features;

/// <summary>A request to read features.</summary>
internal sealed record FeatureReadBody
{
    /// <summary>The features to read: a whole view (<c>carriers</c>) or a single feature (<c>carriers:late_share</c>).</summary>
    public required IReadOnlyList<string> Features { get; init; }

    /// <summary>The entities to look up, each as an object of key values.</summary>
    public required IReadOnlyList<IReadOnlyDictionary<string, JsonElement>> Rows { get; init; }

    /// <summary>The time of the read; null: now. A <see cref="DateTimeOffset"/> would take a time without an offset for the silo's local time.</summary>
    public DateTime? At { get; init; }
}
