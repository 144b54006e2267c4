namespace OrleansMl.Core.Erasure.Links;

/// <summary>A row of a dataset, an event or a stored prediction.</summary>
/// <param name="IsNamed">Whether its table has a named column.</param>
/// <param name="Cell">Returns a column's value as text, or null.</param>
/// <param name="At">When the cluster recorded it; null for an imported row and for a copy of an event.</param>
public sealed record TracedRow(
    RowOwner Owner,
    bool IsNamed,
    Func<string, string?> Cell,
    DateTimeOffset? At
);
