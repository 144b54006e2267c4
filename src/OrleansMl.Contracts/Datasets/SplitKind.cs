namespace OrleansMl.Contracts.Datasets;

/// <summary>The method of assigning rows to splits.</summary>
[GenerateSerializer]
[Alias("oml.SplitKind")]
public enum SplitKind
{
    /// <summary>By a hash of the row's content and the seed. A row's split does not depend on the other rows.</summary>
    Hash = 0,

    /// <summary>At random: a row's split depends on the seed and the row's position, not on its content.</summary>
    Random = 1,

    /// <summary>Specified by the source, through separate files or a column.</summary>
    Given = 2,
}
