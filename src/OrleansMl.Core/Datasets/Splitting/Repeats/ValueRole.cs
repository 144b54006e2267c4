namespace OrleansMl.Core.Datasets.Splitting.Repeats;

/// <summary>How well a column's values can identify a record.</summary>
public enum ValueRole
{
    /// <summary>Categories, integers and flags, which many records can share, however many values there are.</summary>
    Code,

    /// <summary>Real numbers and timestamps.</summary>
    Measurement,

    /// <summary>Images, vectors and free text.</summary>
    Content,
}
