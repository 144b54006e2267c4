using System.Text.Json;

namespace OrleansMl.Contracts.Operations;

/// <summary>One resource in a catalog list.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.CatalogItem")]
public sealed record CatalogItem
{
    [NonSerialized]
    private JsonElement _summary;

    /// <summary>The resource's name or id.</summary>
    [Id(0)]
    public required string Key { get; init; }

    /// <summary>The resource's phase or state; empty if this kind of resource has no state.</summary>
    [Id(1)]
    public string Status { get; init; } = "";

    /// <summary>When the resource was created.</summary>
    [Id(2)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The resource's summary, a small JSON object.</summary>
    public JsonElement Summary
    {
        get => _summary;
        init => _summary = value;
    }

    // Orleans has no codec for JsonElement.
    [Id(3)]
    internal string? SummaryJson
    {
        get => _summary.ValueKind is JsonValueKind.Undefined ? null : _summary.GetRawText();
        set => _summary = value is null ? default : JsonElement.Parse(value);
    }
}
