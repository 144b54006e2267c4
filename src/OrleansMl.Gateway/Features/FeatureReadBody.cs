using System.Text.Json;

namespace OrleansMl.Gateway.Features;

/// <summary>An ask for features.</summary>
internal sealed record FeatureReadBody
{
    /// <summary>Such as <c>carriers</c>, all of a view's, and <c>carriers:late_share</c>.</summary>
    public required IReadOnlyList<string> Features { get; init; }

    /// <summary>Whose: an object of keys each.</summary>
    public required IReadOnlyList<IReadOnlyDictionary<string, JsonElement>> Rows { get; init; }

    /// <summary>The time of the read; null: now. A <see cref="DateTimeOffset"/> would take a time without an offset for the silo's local time.</summary>
    public DateTime? At { get; init; }
}
