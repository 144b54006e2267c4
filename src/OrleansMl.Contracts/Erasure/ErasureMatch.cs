namespace OrleansMl.Contracts.Erasure;

/// <summary>Where an erasure looks for its values.</summary>
public enum ErasureMatch
{
    /// <summary>Distinctive values, such as email addresses, are matched everywhere. Other values are matched only in the named columns.</summary>
    Auto = 0,

    /// <summary>The values are matched only in the named columns.</summary>
    Columns = 1,

    /// <summary>The values are also matched in other columns, and as whole words in free text and files. Each needs at least 6 bytes.</summary>
    Everywhere = 2,
}
