using System.Linq.Expressions;

namespace OrleansMl.Client.Typed;

/// <summary>An input that summarizes an entity's earlier rows, such as a customer's orders in the last 30 days. A row never counts for itself.</summary>
/// <param name="By">The property that identifies the entity: a string, enum, GUID or integer.</param>
/// <param name="Length">The window's length, in whole seconds and at most 3,600 days.</param>
/// <param name="Aggregation">What to compute.</param>
/// <param name="Value">The property to aggregate, which must be known at prediction time. Null for a count.</param>
/// <typeparam name="TRow">Your class.</typeparam>
public sealed record WindowFeature<TRow>(
    Expression<Func<TRow, object?>> By,
    TimeSpan Length,
    WindowAggregation Aggregation = WindowAggregation.Count,
    Expression<Func<TRow, object?>>? Value = null
);
