using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets.Screening;

/// <summary>A row of a dataset, with the evidence that its label may be wrong.</summary>
public sealed record SuspectRow
{
    /// <summary>The row's zero-based position in the dataset version.</summary>
    public required long Row { get; init; }

    /// <summary>The row's split: <c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    public required string Split { get; init; }

    /// <summary>The label in the dataset.</summary>
    public required string GivenLabel { get; init; }

    /// <summary>The most probable label for the row. If the existing label looks correct, it is repeated here.</summary>
    public required string SuggestedLabel { get; init; }

    /// <summary>The estimated probability, from 0 to 1, that the row's label is wrong. A row with a backdoor trigger always scores 1.</summary>
    public required double Score { get; init; }

    /// <summary>The reason why the row was flagged, or null if the row was not flagged.</summary>
    public SuspectReason? Reason { get; init; }

    /// <summary>The name of the row's image file, or null if the row has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Image { get; init; }
}
