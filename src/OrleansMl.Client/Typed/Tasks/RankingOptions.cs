using System.Linq.Expressions;

namespace OrleansMl.Client.Typed.Tasks;

/// <summary>Options for training a ranker.</summary>
/// <typeparam name="TRow">Your class.</typeparam>
public sealed record RankingOptions<TRow> : TaskOptions
{
    /// <summary>The property whose rows are ranked against each other, such as the ID of a search. It is not an input.</summary>
    public required Expression<Func<TRow, object?>> Query { get; init; }

    /// <summary>Properties that are neither uploaded nor used.</summary>
    public IReadOnlyList<Expression<Func<TRow, object?>>> Ignore { get; init; } = [];
}
