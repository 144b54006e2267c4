namespace OrleansMl.Contracts.Erasure;

/// <summary>Where an erasure looks for its values.</summary>
public enum ErasureMatch
{
    /// <summary>
    /// Email addresses are erased everywhere, and other values in the named columns. Other matches of a distinctive value are listed as
    /// remaining.
    /// </summary>
    Auto = 0,

    /// <summary>The values are matched only in the named columns.</summary>
    Columns = 1,

    /// <summary>The values are also erased in other columns, and as whole words in free text and files. Each needs at least 6 bytes.</summary>
    Everywhere = 2,
}
