namespace OrleansMl.Contracts.Datasets;

/// <summary>The method of assigning rows to splits.</summary>
[GenerateSerializer]
[Alias("oml.SplitKind")]
public enum SplitKind
{
    /// <summary>
    /// Each row is assigned to a split by a hash of the row's content and the seed. With hashing, a row's split does not depend on any
    /// other row.
    /// </summary>
    Hash = 0,

    /// <summary>Each row is assigned to a split at random, based on the seed and the row's position rather than its content.</summary>
    Random = 1,

    /// <summary>The source data specifies each row's split, through separate files or a column.</summary>
    Given = 2,
}
