namespace OrleansMl.Federated.Core;

/// <summary>Stores devices' secure aggregation messages. Each is durable before any response depends on it, so a failed leaf can resume.</summary>
public interface ISecureMessages
{
    /// <summary>Durably writes a message, at most once per leaf, step and device. The leaf must be open in the <see cref="IUpdateLedger"/>.</summary>
    /// <returns><see cref="LedgerResult.Closed"/> when the step is closed.</returns>
    Task<LedgerResult> AddAsync(SecureMessage message, CancellationToken cancellationToken);

    /// <summary>Closes a step and all earlier ones. They accept no messages after this returns. Idempotent.</summary>
    Task CloseStepAsync(
        string job,
        int round,
        int leaf,
        int step,
        CancellationToken cancellationToken
    );

    /// <summary>Reads everything stored for a leaf.</summary>
    Task<SecureMessages> ReadAsync(
        string job,
        int round,
        int leaf,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes the messages of all rounds before the given one.</summary>
    Task ForgetAsync(string job, int beforeRound, CancellationToken cancellationToken);
}
