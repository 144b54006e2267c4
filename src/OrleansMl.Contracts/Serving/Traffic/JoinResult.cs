namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// The result of joining reported ground truth (labels and numbers) with predictions, returned after all changes are stored durably.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.JoinResult")]
public sealed record JoinResult
{
    /// <summary>
    /// The number of outcomes joined with their predictions. The count includes outcomes that will be joined a few seconds later,
    /// once their predictions have been stored.
    /// </summary>
    [Id(0)]
    public int Joined { get; init; }

    /// <summary>
    /// The number of duplicate outcomes. If several outcomes are reported for the same row of a prediction, only the first outcome is
    /// kept.
    /// </summary>
    [Id(1)]
    public int Repeated { get; init; }

    /// <summary>
    /// The number of outcomes for which no stored prediction was found. A prediction is missing if it was not sampled, has been
    /// deleted or was made while quality monitoring was off.
    /// </summary>
    [Id(2)]
    public int Unknown { get; init; }
}
