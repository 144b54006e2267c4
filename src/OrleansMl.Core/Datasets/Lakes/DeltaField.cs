namespace OrleansMl.Core.Datasets.Lakes;

/// <summary>A column of a Delta Lake table.</summary>
/// <param name="PhysicalName">Its name in data files and partition values.</param>
/// <param name="Type">A primitive type such as <c>decimal(10,2)</c>, <c>struct</c> or <c>map</c>, followed by <c>[]</c> for each level of arrays.</param>
public sealed record DeltaField(string Name, string PhysicalName, string Type)
{
    /// <summary>Its Parquet field ID, if the table maps columns by ID.</summary>
    public int? Id { get; init; }
}
