namespace OrleansMl.Contracts.Datasets;

/// <summary>The method of assigning rows to splits.</summary>
[GenerateSerializer]
[Alias("oml.SplitKind")]
public enum SplitKind
{
    /// <summary>By a hash of the row's content and the seed. A row's split does not depend on the other rows.</summary>
    Hash = 0,

    /// <summary>By a random sequence from the seed and the row's position.</summary>
    Random = 1,

    /// <summary>Specified by the source, through separate files or a column.</summary>
    Given = 2,
}
