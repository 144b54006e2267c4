namespace OrleansMl.Client.Typed.Tasks;

/// <summary>The options that forecasters, rankers and anomaly detectors share.</summary>
public abstract record TaskOptions
{
    /// <summary>The number of trees.</summary>
    public int? Iterations { get; init; }

    /// <summary>The dataset that gets the rows as its next version. Default: the model's name.</summary>
    public string? Dataset { get; init; }

    /// <summary>Whether to call <see cref="OrleansMlContext.TrackOutcomesAsync"/> after training. Default true.</summary>
    public bool TrackOutcomes { get; init; } = true;

    /// <summary>Whether a new version goes live even if it is worse than the served one. Default false.</summary>
    public bool AlwaysPromote { get; init; }

    internal TrainingOptions<TRow> ToTrainingOptions<TRow>() =>
        new()
        {
            Kind = ModelKind.Trees,
            Iterations = Iterations,
            Dataset = Dataset,
            TrackOutcomes = TrackOutcomes,
            AlwaysPromote = AlwaysPromote,
        };
}
