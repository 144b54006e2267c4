namespace OrleansMl.Contracts.Datasets;

/// <summary>The method of assigning rows to splits.</summary>
[GenerateSerializer]
[Alias("oml.SplitKind")]
public enum SplitKind
{
    /// <summary>
    /// Each row is assigned to a split by a hash of the row's content and the seed. Copies of a record stay in one split, and rows
    /// that are equal by chance are spread over the splits.
    /// </summary>
    Hash = 0,

    /// <summary>Each row is assigned to a split at random, based on the seed and the row's position rather than its content.</summary>
    Random = 1,

    /// <summary>The source data specifies each row's split, through separate files or a column.</summary>
    Given = 2,
}
