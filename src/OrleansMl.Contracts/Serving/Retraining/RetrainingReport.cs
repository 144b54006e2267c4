namespace OrleansMl.Contracts.Serving.Retraining;

/// <summary>What a model with continuous training was worth in a period. A row belongs to the period of its prediction.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RetrainingReport")]
public sealed record RetrainingReport
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The period's beginning.</summary>
    [Id(1)]
    public required DateTimeOffset Since { get; init; }

    /// <summary>Its end, which is excluded.</summary>
    [Id(2)]
    public required DateTimeOffset Until { get; init; }

    /// <summary>One sentence that compares the served predictions with the rule, or else with a constant.</summary>
    [Id(3)]
    public required string Verdict { get; init; }

    /// <summary>The cycles that began in the period, and have ended.</summary>
    [Id(4)]
    public long Cycles { get; init; }

    /// <summary>Those of the cycles that failed or were cancelled.</summary>
    [Id(5)]
    public long FailedCycles { get; init; }

    /// <summary>How often a newer version replaced the champion, whoever trained it.</summary>
    [Id(6)]
    public long Promotions { get; init; }

    /// <summary>The versions that cycles trained, and that neither became the champion nor await approval.</summary>
    [Id(7)]
    public long Rejections { get; init; }

    /// <summary>How often an earlier version replaced the champion.</summary>
    [Id(8)]
    public long Rollbacks { get; init; }

    /// <summary>The predicted rows. Those that have expired count from the beginning of their hour.</summary>
    [Id(9)]
    public long Predictions { get; init; }

    /// <summary>The predictions that have an outcome, reported or by default.</summary>
    [Id(10)]
    public long Outcomes { get; init; }

    /// <summary>Those of the outcomes that no cycle has collected yet, so that they are not scored.</summary>
    [Id(11)]
    public long WaitingOutcomes { get; init; }

    /// <summary>The predictions that still await their outcome.</summary>
    [Id(12)]
    public long OpenPredictions { get; init; }

    /// <summary>The outcomes that are held back from training, by their cause.</summary>
    [Id(13)]
    public IReadOnlyDictionary<string, long> HeldRows
    {
        get => field ?? new Dictionary<string, long>();
        init;
    }

    /// <summary>The outcomes that the losses and costs describe: all collected ones, except those with a doubtful or an earlier label, and the open rows of a training table.</summary>
    [Id(14)]
    public long Scored { get; init; }

    /// <summary>The metric of every loss: <c>rmse</c>, <c>pinball</c> or <c>log_loss</c>.</summary>
    [Id(15)]
    public required string Metric { get; init; }

    /// <summary>The loss of the served predictions; null without scored outcomes.</summary>
    [Id(16)]
    public double? Loss { get; init; }

    /// <summary>The mean cost of a served prediction; null unless the model has costs.</summary>
    [Id(17)]
    public double? Cost { get; init; }

    /// <summary>The application's rule; null if no scored request had its prediction.</summary>
    [Id(18)]
    public BaselineScore? Rule { get; init; }

    /// <summary>Your own latest training at the time of each prediction, had it never been updated; null if it could predict no row.</summary>
    [Id(19)]
    public BaselineScore? FirstVersion { get; init; }

    /// <summary>The mean or the class frequencies that were known at each prediction; null for a model with class weights or a robust loss.</summary>
    [Id(20)]
    public BaselineScore? Constant { get; init; }
}
