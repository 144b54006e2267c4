namespace OrleansMl.Core.Features;

/// <summary>Counts the rows of a view's table that could not become events, by reason.</summary>
/// <param name="WithoutKey">Rows in which a key column is empty.</param>
/// <param name="WithoutTime">Rows with a key but without an event time.</param>
/// <param name="Failed">Rows for which an expression failed.</param>
/// <param name="FirstError">The error of the first such row; null: there is none.</param>
public sealed record SkippedRows(
    long WithoutKey = 0,
    long WithoutTime = 0,
    long Failed = 0,
    string? FirstError = null
)
{
    /// <summary>Adds the counts of later rows.</summary>
    internal SkippedRows Add(SkippedRows later) =>
        new(
            WithoutKey + later.WithoutKey,
            WithoutTime + later.WithoutTime,
            Failed + later.Failed,
            FirstError ?? later.FirstError
        );
}
