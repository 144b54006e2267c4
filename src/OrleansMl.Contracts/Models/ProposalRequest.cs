namespace OrleansMl.Contracts.Models;

/// <summary>The HTTP request to propose, approve or decline a version.</summary>
public sealed record ProposalRequest
{
    /// <summary>The reason for the proposal or decision.</summary>
    public string? Reason { get; init; }

    /// <summary>For an approval: whether to leave the alias in place, so that a canary or a flow can move it.</summary>
    public bool KeepsAlias { get; init; }
}
