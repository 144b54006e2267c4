using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>A round to take part in, or when to ask again.</summary>
/// <param name="Round">The round, one instance shared by all its devices. Null if there is no task.</param>
/// <param name="Reason">A human-readable reason why there is no task; otherwise empty.</param>
public readonly record struct SelectionResult(
    RoundPlan? Round,
    double RetryAfterSeconds,
    string Reason
)
{
    /// <summary>Whether the device got work.</summary>
    [MemberNotNullWhen(true, nameof(Round))]
    public bool IsAccepted => Round is not null;

    /// <summary>What the device lacks, if that is why it got no task.</summary>
    public UnmetRequirement? Unmet { get; init; }
}
