namespace OrleansMl.Contracts.Training;

/// <summary>The values of <see cref="TrainingWarning.Code"/>.</summary>
public static class TrainingWarningCodes
{
    /// <summary>A single input almost determines the target, or a feature from the feature store was computed from the row's own label.</summary>
    public const string TargetLeakage = "target_leakage";

    /// <summary>Held-out rows also occur in the training split, more often than would be expected by chance.</summary>
    public const string TrainTestOverlap = "train_test_overlap";

    /// <summary>The model scores far better on its training rows than on held-out rows.</summary>
    public const string Overfitting = "overfitting";

    /// <summary>The target is autocorrelated over time, according to a date column, but the rows were not split by time.</summary>
    public const string TemporalLeakage = "temporal_leakage";

    /// <summary>The same entity, such as a customer, has rows in both the training and the held-out data. These rows have similar targets.</summary>
    public const string GroupLeakage = "group_leakage";

    /// <summary>
    /// The tuned decision threshold is unreliable. Either it misses the goal it was tuned for, it makes the model predict only one class,
    /// or it is based on too few rows.
    /// </summary>
    public const string DecisionThreshold = "decision_threshold";

    /// <summary>The model was trained on rows of a blocked dataset version.</summary>
    public const string BlockedData = "blocked_data";

    /// <summary>The run started from a model version that was rolled back, or from a descendant of one.</summary>
    public const string RolledBackStart = "rolled_back_start";

    /// <summary>A quantile or a forecast's interval covers a fraction of the held-out values that is far from its nominal one.</summary>
    public const string Coverage = "coverage";

    /// <summary>A forecast's backtest windows lack something that its horizon may hold, such as a promotion or last year's peak.</summary>
    public const string UnrepresentativeBacktest = "unrepresentative_backtest";

    /// <summary>Rows that are equal by chance were kept in one split, so the training rows misrepresent the target.</summary>
    public const string BiasedSplit = "biased_split";

    /// <summary>In a split by time, the newest rows follow other rules than the training rows.</summary>
    public const string DistributionShift = "distribution_shift";

    /// <summary>All warning codes. A promotion rule can refer only to the codes in this list.</summary>
    public static IReadOnlyList<string> All { get; } =
    [
        TargetLeakage,
        TrainTestOverlap,
        Overfitting,
        TemporalLeakage,
        GroupLeakage,
        DecisionThreshold,
        BlockedData,
        RolledBackStart,
        Coverage,
        UnrepresentativeBacktest,
        BiasedSplit,
        DistributionShift,
    ];
}
