namespace OrleansMl.Contracts.Datasets.Screening;

/// <summary>A row of a dataset, with the evidence against its label.</summary>
public sealed record SuspectRow
{
    /// <summary>The row's position in the dataset version, from 0.</summary>
    public required long Row { get; init; }

    /// <summary><c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    public required string Split { get; init; }

    /// <summary>The label in the dataset.</summary>
    public required string GivenLabel { get; init; }

    /// <summary>The most probable label. If the row's label looks correct, the suggestion equals that label.</summary>
    public required string SuggestedLabel { get; init; }

    /// <summary>The estimated probability that the given label is wrong, 0 to 1. It is 1 for rows with a backdoor trigger.</summary>
    public required double Score { get; init; }

    /// <summary>Why the row is flagged; null if it is not.</summary>
    public SuspectReason? Reason { get; init; }
}
