using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Core.Federated.Selection;

/// <summary>A round to take part in, or when to ask again.</summary>
/// <param name="Round">The round; the same object for all its devices. Null: no work.</param>
/// <param name="RetryAfterSeconds">When to ask again.</param>
/// <param name="Reason">Why there is no work, for people; empty when there is.</param>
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
