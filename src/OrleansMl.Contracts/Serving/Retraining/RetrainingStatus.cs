namespace OrleansMl.Contracts.Serving.Retraining;

/// <summary>The state of a model's continuous training.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RetrainingStatus")]
public sealed record RetrainingStatus
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>One line that says what the last cycle did, and what the next one waits for.</summary>
    [Id(1)]
    public required string Summary { get; init; }

    /// <summary>The settings; null if continuous training is off.</summary>
    [Id(2)]
    public RetrainingPolicy? Policy { get; init; }

    /// <summary>The flow that runs the cycles.</summary>
    [Id(3)]
    public required string Flow { get; init; }

    /// <summary>The task of the flow's run that the request started, or else of the latest run; null if there is none.</summary>
    [Id(4)]
    public string? Run { get; init; }

    /// <summary>The dataset with the first training's rows, followed by the predictions that have outcomes.</summary>
    [Id(5)]
    public required string Dataset { get; init; }

    /// <summary>The dataset with the rows that are held back. It exists only while there are any.</summary>
    [Id(6)]
    public required string HeldDataset { get; init; }

    /// <summary>The outcomes that are rows of <see cref="Dataset"/>.</summary>
    [Id(7)]
    public long Rows { get; init; }

    /// <summary>The rows of <see cref="HeldDataset"/>.</summary>
    [Id(8)]
    public long HeldRows { get; init; }

    /// <summary>The outcomes that have arrived or matured since the last cycle, and so count toward the next one; counted up to 100,000.</summary>
    [Id(9)]
    public long PendingOutcomes { get; init; }

    /// <summary>The reported outcomes whose prediction was unknown, as after a crash, or too old.</summary>
    [Id(10)]
    public long UnknownOutcomes { get; init; }

    /// <summary>The reports by key that had no ID and counted as repeated, although their key had been predicted again.</summary>
    [Id(40)]
    public long AmbiguousOutcomes { get; init; }

    /// <summary>Those of the <see cref="UnknownOutcomes"/> that named another label than their prediction's.</summary>
    [Id(41)]
    public long MismatchedOutcomes { get; init; }

    /// <summary>The version that has the alias <c>champion</c>.</summary>
    [Id(11)]
    public int? Champion { get; init; }

    /// <summary>
    /// The fraction by which the served loss on recent outcomes is below that of a constant; negative if it is above. The loss is the RMSE,
    /// pinball loss or log loss. Null until 50 outcomes were scored, also after a replacement, and for a model with class weights or a robust loss.
    /// </summary>
    [Id(30)]
    public double? LeadOverConstant { get; init; }

    /// <summary>Like <see cref="LeadOverConstant"/>, for your own latest training. Null if that was deleted, or an erasure affected it.</summary>
    [Id(31)]
    public double? LeadOverFirstVersion { get; init; }

    /// <summary>Like <see cref="LeadOverConstant"/>, for the application's rule; by cost, if the model has costs. Null while the rule serves.</summary>
    [Id(32)]
    public double? LeadOverRule { get; init; }

    /// <summary>The recent outcomes of a classifier, by the class that the rule predicted and then by the true one; null without a rule.</summary>
    [Id(33)]
    public IReadOnlyDictionary<
        string,
        IReadOnlyDictionary<string, double>
    >? RuleOutcomes { get; init; }

    /// <summary>The intervals or calibrated probabilities that the policy asks for; null until the first cycle has computed them.</summary>
    [Id(12)]
    public Calibration? Calibration { get; init; }

    /// <summary>Whether a cycle is running or about to start.</summary>
    [Id(13)]
    public bool IsRunning { get; init; }

    /// <summary>
    /// The topic from which the model learns; null if it learns from outcomes. With a topic, <see cref="Dataset"/> is the model's training
    /// dataset, to which the events are appended, and <see cref="Rows"/> counts all its rows.
    /// </summary>
    [Id(14)]
    public string? Topic { get; init; }

    /// <summary>The other outcomes that are no rows yet, because their predictions are not mature; counted up to 100,000.</summary>
    [Id(20)]
    public long WaitingOutcomes { get; init; }

    /// <summary>The estimated age of a prediction, in seconds, after which its outcome no longer arrives; null while that is unknown.</summary>
    [Id(21)]
    public double? HorizonSeconds { get; init; }

    /// <summary>The dataset version with the young predictions that updates learn, as <c>NAME@VERSION</c>; null if there are none.</summary>
    [Id(22)]
    public string? OpenDataset { get; init; }
}
