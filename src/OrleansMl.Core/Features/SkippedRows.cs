namespace OrleansMl.Core.Features;

/// <summary>Counts the rows of a view's table that could not become events, by reason. Not thread-safe.</summary>
public sealed class SkippedRows
{
    /// <summary>Rows in which a key column is empty.</summary>
    public long WithoutKey { get; private set; }

    /// <summary>Rows with a key but without an event time.</summary>
    public long WithoutTime { get; private set; }

    /// <summary>Rows for which an expression failed.</summary>
    public long Failed { get; private set; }

    /// <summary>The error of the first such row; null: there is none.</summary>
    public string? FirstError { get; private set; }

    internal void AddIncomplete(bool lacksKey)
    {
        if (lacksKey)
            WithoutKey++;
        else
            WithoutTime++;
    }

    internal void AddFailed(string error)
    {
        Failed++;
        FirstError ??= error;
    }
}
