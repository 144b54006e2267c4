using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Outcomes.Delays;

namespace OrleansMl.Core.Outcomes;

/// <summary>What a model's last attempts to collect outcomes have left open.</summary>
public sealed record CollectingState
{
    /// <summary>The last cycle has seen the outcomes that arrived until this time; null before the first.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The last cycle left the predictions from this time on, because of their outcomes' delays; null if it left none for that.</summary>
    public DateTimeOffset? YoungFrom { get; init; }

    /// <summary>Identifies the rows of <see cref="RetrainingState.OpenVersion"/>.</summary>
    public long OpenDigest { get; init; }

    /// <summary><see cref="RetrainingState.UnknownOutcomes"/> at some cycles, oldest first.</summary>
    public IReadOnlyList<UnknownCount> Unknown { get; init; } = [];

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<FaultyPeriod> Faulty { get; init; } = [];

    /// <summary>The active alert on predictions that no report could reach.</summary>
    public AlertSnapshot? SilenceAlert { get; init; }

    /// <summary><see cref="RetrainingState.AmbiguousOutcomes"/> at the last cycle.</summary>
    public long SeenAmbiguous { get; init; }

    /// <summary>The active alert on them.</summary>
    public AlertSnapshot? AmbiguityAlert { get; init; }

    /// <summary>How many attempts have failed since the last one succeeded.</summary>
    public int Failures { get; init; }

    /// <summary>When a failed attempt is repeated; null if the last one succeeded.</summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>The active alert on repeated failures.</summary>
    public AlertSnapshot? FailureAlert { get; init; }

    /// <summary>Moves the start of a period back so that it has the young predictions. Without their open ones, their outcomes would look complete.</summary>
    public DateTimeOffset KeepYoung(DateTimeOffset since) =>
        YoungFrom is { } young && young < since ? young : since;
}
