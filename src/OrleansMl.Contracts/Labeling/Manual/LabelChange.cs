namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>A change to one row's manual labels.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelChange")]
public sealed record LabelChange
{
    /// <summary>The ID of the row to change. If rows are identified by a single key column, you can give the row's key instead.</summary>
    [Id(0)]
    public required string Row { get; init; }

    /// <summary>The class to assign if the action is <see cref="LabelAction.Label"/> or <see cref="LabelAction.Decide"/>. Null for all other actions.</summary>
    [Id(1)]
    public string? Label { get; init; }

    /// <summary>The kind of change. The default action sets the caller's label for the row.</summary>
    [Id(2)]
    public LabelAction Action { get; init; }
}
