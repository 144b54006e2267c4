namespace OrleansMl.Core.Erasure.Links;

/// <summary>What an erasure does with a row.</summary>
public enum RowVerdict
{
    Kept = 0,

    Erased = 1,

    /// <summary>A key ties the row to an erased one, but it may be someone else's. It is listed as remaining.</summary>
    Doubtful = 2,

    /// <summary>The row has lost its identifier, and no key says whose it is. It is listed as remaining.</summary>
    Unreachable = 3,
}
