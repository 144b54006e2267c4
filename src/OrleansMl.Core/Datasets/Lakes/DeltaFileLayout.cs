namespace OrleansMl.Core.Datasets.Lakes;

/// <summary>What a Delta Lake table's log says about one data file.</summary>
/// <param name="Fields">The table's columns.</param>
/// <param name="PartitionValues">The serialized value of each partition column, by the column's name.</param>
public sealed record DeltaFileLayout(
    IReadOnlyList<DeltaField> Fields,
    IReadOnlyDictionary<string, string?> PartitionValues
)
{
    /// <summary>The file's rows that its deletion vector removes.</summary>
    public RowSet? DeletedRows { get; init; }
}
