using System.Linq.Expressions;

namespace OrleansMl.Client.Typed.Recommendations;

/// <summary>Options for training a recommender.</summary>
/// <typeparam name="TRow">Your class, which describes one event.</typeparam>
public sealed record RecommenderOptions<TRow>
{
    /// <summary>The property with each event's time. Without it, events have no order, and there can be no <see cref="Topic"/>. <c>AddRecommender</c> defaults to the only date of the class.</summary>
    public Expression<Func<TRow, object?>>? Time { get; init; }

    /// <summary>The topic to which you publish new events as <typeparamref name="TRow"/>. It is created if necessary. <c>AddRecommender</c> defaults to <c>MODEL-events</c>.</summary>
    public string? Topic { get; init; }

    /// <summary>Whether lists may include items that the user has taken. Default: true if at least 1% of the events are repeats.</summary>
    public bool? Repeats { get; init; }

    /// <summary>A bool property that says whether an event shows interest. Other events hide their item, unless they often precede interest, as views do. Default: all show interest.</summary>
    public Expression<Func<TRow, bool>>? Interest { get; init; }

    /// <summary>The dataset that gets the rows as its next version. Default: the model's name.</summary>
    public string? Dataset { get; init; }

    /// <summary>Whether to call <see cref="OrleansMlContext.TrackOutcomesAsync"/> after training. Default true.</summary>
    public bool TrackOutcomes { get; init; } = true;

    /// <summary>Whether a new version goes live even if it is worse than the served one. Default false.</summary>
    public bool AlwaysPromote { get; init; }
}
