namespace OrleansMl.Contracts.Models;

/// <summary>A proposal to give a version the alias <c>champion</c>, with the decision to approve or decline the proposal.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.VersionProposal")]
public sealed record VersionProposal
{
    /// <summary>The version's number.</summary>
    [Id(0)]
    public required int Version { get; init; }

    /// <summary>The caller who proposed the version.</summary>
    [Id(1)]
    public string By { get; init; } = "";

    /// <summary>The reason for the proposal.</summary>
    [Id(2)]
    public string Reason { get; init; } = "";

    /// <summary>When the version was proposed.</summary>
    [Id(3)]
    public DateTimeOffset At { get; init; }

    /// <summary>Whether the proposal was approved; null while the proposal is pending.</summary>
    [Id(4)]
    public bool? IsApproved { get; init; }

    /// <summary>The caller who made the decision.</summary>
    [Id(5)]
    public string DecidedBy { get; init; } = "";

    /// <summary>The reason for the decision.</summary>
    [Id(6)]
    public string DecisionReason { get; init; } = "";

    /// <summary>When the decision was made.</summary>
    [Id(7)]
    public DateTimeOffset? DecidedAt { get; init; }

    /// <summary>
    /// The identities of the callers who caused the proposal, for example by starting a flow or a training run. Like the proposer, they
    /// cannot approve it. An identity is a caller's name, or a user's ID at the identity provider.
    /// </summary>
    [Id(8)]
    public IReadOnlyList<string>? Initiators { get; init; }
}
