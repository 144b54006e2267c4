using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core;

/// <summary>Stores finished rounds separately from job state, since there are many.</summary>
public interface IRoundHistory
{
    /// <summary>Writes a round, replacing any with the same number.</summary>
    Task PutAsync(string job, RoundRecord record, CancellationToken cancellationToken);

    /// <summary>Reads a job's rounds in order, starting at a round number.</summary>
    Task<IReadOnlyList<RoundRecord>> ReadAsync(
        string job,
        int from,
        int limit,
        CancellationToken cancellationToken
    );
}
