namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>Confirms that changes to manual labels are durable.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelReceipt")]
public sealed record LabelReceipt
{
    /// <summary>The revision number of the stored manual labels, after the changes were applied.</summary>
    [Id(0)]
    public required long Revision { get; init; }

    /// <summary>The number of changes that were stored.</summary>
    [Id(1)]
    public required int Stored { get; init; }

    /// <summary>Notes on an import from a file. They say which lines were not stored, and why.</summary>
    [Id(2)]
    public IReadOnlyList<string> Notes { get; init; } = [];
}
