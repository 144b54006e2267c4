namespace OrleansMl.Contracts.Serving.Recommendations;

/// <summary>An item that a user took.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ItemEvent")]
public sealed record ItemEvent
{
    /// <summary>The item's ID.</summary>
    [Id(0)]
    public required string Item { get; init; }

    /// <summary>When it was taken. Events without a time count as the newest, in the order of their list.</summary>
    [Id(1)]
    public DateTimeOffset? Time { get; init; }
}
