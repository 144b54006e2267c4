namespace OrleansMl.Benchmarks.Typed;

/// <summary>What one round of the typed benchmark does.</summary>
internal enum TypedWork
{
    Untracked,
    Tracked,
    Outcomes,

    /// <summary>Tracked predictions, and then the outcome of each.</summary>
    Both,
}
