namespace OrleansMl.Client.Typed.Recommendations;

/// <summary>Options for one recommendation.</summary>
/// <typeparam name="TItem">The type of an item's ID.</typeparam>
public sealed record RecommendOptions<TItem>
{
    /// <summary>The number of items, from 1 to 1,000. Default: 10, or all <see cref="Candidates"/>.</summary>
    public int? Top { get; init; }

    /// <summary>Further events that count in this call only. Those without a time count as the newest, in their order.</summary>
    public IEnumerable<(TItem Item, DateTimeOffset? Time)> History { get; init; } = [];

    /// <summary>The items to leave out.</summary>
    public IEnumerable<TItem>? Exclude { get; init; }

    /// <summary>The only items to choose from; null for all. Unknown ones come last.</summary>
    public IEnumerable<TItem>? Candidates { get; init; }

    /// <summary>Whether the list may include items that the user has taken. Default: as the model was trained.</summary>
    public bool? Repeats { get; init; }
}
