namespace OrleansMl.Contracts.Models;

/// <summary>The HTTP request to propose, approve or decline a version.</summary>
public sealed record ProposalRequest
{
    /// <summary>The reason for the proposal or decision.</summary>
    public string? Reason { get; init; }

    /// <summary>
    /// Whether approving the version leaves the alias <c>champion</c> unchanged, so that a canary rollout or a flow can move the alias
    /// later.
    /// </summary>
    public bool KeepsAlias { get; init; }
}
