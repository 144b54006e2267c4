namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The result of reporting outcomes. All changes are durable.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeedbackResult")]
public sealed record FeedbackResult
{
    /// <summary>The number of newly counted outcomes.</summary>
    [Id(0)]
    public int Counted { get; init; }

    /// <summary>The number of outcomes whose IDs were already counted.</summary>
    [Id(1)]
    public int Repeated { get; init; }

    /// <summary>The number of outcomes rejected because their predictions are older than the feedback window.</summary>
    [Id(2)]
    public int Late { get; init; }

    /// <summary>The result of joining ground truth with predictions; null if there was none or the model's quality is not monitored.</summary>
    [Id(3)]
    public JoinResult? Quality { get; init; }
}
