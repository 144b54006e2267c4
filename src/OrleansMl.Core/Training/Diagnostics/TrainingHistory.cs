namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>The measurements of a training run. They are part of its checkpoints, so a resumed run has the same ones.</summary>
public sealed record TrainingHistory
{
    /// <summary>The model's graph.</summary>
    public IReadOnlyList<GraphNode> Graph { get; init; } = [];

    /// <summary>The sampled steps, in order.</summary>
    public IList<StepSample> Steps { get; init; } = [];

    /// <summary>The activity of each activation layer at some steps, in order.</summary>
    public IList<UnitActivity> Activity { get; init; } = [];

    /// <summary>The validation loss after each epoch.</summary>
    public IList<double> ValidationLosses { get; init; } = [];

    /// <summary>The highest loss of any step; <see cref="float.MaxValue"/> if it overflowed.</summary>
    public double PeakLoss { get; set; }

    /// <summary>The sum of the losses since the last sampled step.</summary>
    public double PendingLoss { get; set; }

    /// <summary>The number of losses in <see cref="PendingLoss"/>.</summary>
    public long PendingSteps { get; set; }

    /// <summary>Returns the most recent activity of each layer.</summary>
    public IReadOnlyList<UnitActivity> GetLatestActivity() =>
        [.. Activity.Where(layer => layer.Step == Activity[^1].Step)];
}
