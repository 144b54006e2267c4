namespace OrleansMl.Benchmarks.Typed;

/// <summary>What one round of the typed benchmark does.</summary>
internal enum TypedWork
{
    Untracked,
    Tracked,
    Outcomes,

    /// <summary>With continuous training, concurrent callers predict single rows, and then report each outcome by its key.</summary>
    Cases,

    /// <summary>The same in batches.</summary>
    Batches,

    /// <summary>With continuous training, one caller predicts single rows.</summary>
    LoneCaller,
}
