namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The result of joining reported ground truth (labels and numbers) with predictions. All changes are durable.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JoinResult")]
public sealed record JoinResult
{
    /// <summary>The number of outcomes joined with their predictions, either now or a few seconds later when the predictions are written.</summary>
    [Id(0)]
    public int Joined { get; init; }

    /// <summary>The number of duplicate outcomes. The first outcome for a prediction's row is kept.</summary>
    [Id(1)]
    public int Repeated { get; init; }

    /// <summary>The number of outcomes without a stored prediction: it was not sampled, has been deleted or was made while quality was not monitored.</summary>
    [Id(2)]
    public int Unknown { get; init; }
}
