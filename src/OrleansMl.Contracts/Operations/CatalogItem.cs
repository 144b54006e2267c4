using System.Text.Json;

namespace OrleansMl.Contracts.Operations;

/// <summary>One resource in a catalogue list.</summary>
public sealed record CatalogItem
{
    /// <summary>The resource's name or id.</summary>
    public required string Key { get; init; }

    /// <summary>The resource's phase or state; empty if this kind of resource has no state.</summary>
    public string Status { get; init; } = "";

    /// <summary>When the resource was created.</summary>
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The resource's summary, a small JSON object.</summary>
    public JsonElement Summary { get; init; }
}
