namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>A change to one row's manual labels.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelChange")]
public sealed record LabelChange
{
    /// <summary>The row's ID, or its key value if the labeling has one key column.</summary>
    [Id(0)]
    public required string Row { get; init; }

    /// <summary>The class, for the actions <see cref="LabelAction.Label"/> and <see cref="LabelAction.Decide"/>; otherwise null.</summary>
    [Id(1)]
    public string? Label { get; init; }

    /// <summary>The kind of change; by default, it sets the caller's label.</summary>
    [Id(2)]
    public LabelAction Action { get; init; }
}
