using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>What the estimate of the delays needs to know of a model.</summary>
/// <param name="Wait">How long a prediction waits for its outcome; null for a table without such a limit.</param>
/// <param name="DefaultOutcome">The outcome that applies after the waiting time, or null.</param>
public sealed record DelaySettings(bool IsClassifier, TimeSpan? Wait, string? DefaultOutcome)
{
    /// <summary>The range of the labels that a regression has learned; null if it is unknown.</summary>
    public LabelRange? Labels { get; init; }

    internal bool HasDefault => DefaultOutcome is not null && Wait is not null;
}
