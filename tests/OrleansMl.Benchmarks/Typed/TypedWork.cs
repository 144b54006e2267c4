namespace OrleansMl.Benchmarks.Typed;

/// <summary>What one round of the typed benchmark does.</summary>
internal enum TypedWork
{
    Untracked,
    Tracked,
    Outcomes,
}
