namespace OrleansMl.Core.Federated;

/// <summary>What devices sent in the steps of secure aggregation, durable before anything is told that depends on it: a leaf that dies goes on where it was.</summary>
public interface ISecureMessages
{
    /// <summary>Writes a message, once for its leaf, step and device; durable when this returns. The leaf must be open in the <see cref="IUpdateLedger"/>.</summary>
    /// <returns><see cref="LedgerResult.Closed"/> when the step is closed.</returns>
    Task<LedgerResult> AddAsync(SecureMessage message, CancellationToken cancellationToken);

    /// <summary>Closes a step and those before it: no message is added to them after this returned. Repeating is harmless.</summary>
    Task CloseStepAsync(
        string job,
        int round,
        int leaf,
        int step,
        CancellationToken cancellationToken
    );

    /// <summary>All that is there of a leaf.</summary>
    Task<SecureMessages> ReadAsync(
        string job,
        int round,
        int leaf,
        CancellationToken cancellationToken
    );

    /// <summary>Forgets the messages of rounds before one.</summary>
    Task ForgetAsync(string job, int beforeRound, CancellationToken cancellationToken);
}
