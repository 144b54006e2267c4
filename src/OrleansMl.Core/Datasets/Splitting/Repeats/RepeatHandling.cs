namespace OrleansMl.Core.Datasets.Splitting.Repeats;

/// <summary>How a split by hash treats equal rows.</summary>
public enum RepeatHandling
{
    /// <summary>Spreads rows that are equal by chance over the splits, and keeps copies together.</summary>
    Analyze,

    /// <summary>Spreads all equal rows, so that adding a row moves no other. Differential privacy relies on that.</summary>
    Spread,

    /// <summary>Keeps all equal rows together.</summary>
    KeepTogether,
}
