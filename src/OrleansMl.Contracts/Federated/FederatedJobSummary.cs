using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Federated;

/// <summary>
/// A summary of a federated job, as shown in job lists. The catalog stores the summary as JSON, serialized with
/// <see cref="ContractsJson"/>.
/// </summary>
public sealed record FederatedJobSummary
{
    /// <summary>The job's name.</summary>
    public required string Name { get; init; }

    /// <summary>The model name under which the job registers new versions.</summary>
    public required string Model { get; init; }

    /// <summary>The job's phase.</summary>
    public required FederatedJobPhase Phase { get; init; }

    /// <summary>The number of the latest round, or 0 if no round has started yet.</summary>
    public int Round { get; init; }

    /// <summary>The number of successful rounds; null if it was not recorded.</summary>
    public int? SucceededRounds { get; init; }

    /// <summary>The requested number of rounds.</summary>
    public int Rounds { get; init; }

    /// <summary>The latest model version that the job registered.</summary>
    public ModelVersionId? Version { get; init; }

    /// <summary>The reason why the job failed; at most 500 characters.</summary>
    public string? Error { get; init; }

    /// <summary>When the job was submitted.</summary>
    public DateTimeOffset SubmittedAt { get; init; }

    /// <summary>When the job ended.</summary>
    public DateTimeOffset? EndedAt { get; init; }
}
