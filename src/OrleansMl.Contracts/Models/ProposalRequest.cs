using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>The HTTP request to propose, approve or decline a version.</summary>
public sealed record ProposalRequest
{
    /// <summary>The reason for the proposal or decision.</summary>
    public string? Reason { get; init; }

    /// <summary>
    /// Whether to approve the version without giving it the alias <c>champion</c>. A canary rollout or a flow can then move the alias
    /// later.
    /// </summary>
    public bool KeepsAlias { get; init; }

    /// <summary>An optional guard against concurrent changes: an approval succeeds only if this version is the champion, or 0 if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Expected { get; init; }
}
