namespace OrleansMl.Federated.Core;

/// <summary>The source of truth for round contributions: an update counts if and only if its row exists when its leaf is closed.</summary>
public interface IUpdateLedger
{
    /// <summary>Opens a round's leaves, numbered from 0. Existing leaves are unchanged.</summary>
    Task OpenAsync(string job, int round, int leaves, CancellationToken cancellationToken);

    /// <summary>
    /// Durably writes an update and its artifact reference (owner <c>federated/JOB/ROUND</c>), at most once per job, base round and device.
    /// Calls that arrive during a write share the next transaction.
    /// </summary>
    /// <param name="alone">Whether to use a separate transaction.</param>
    /// <param name="cancellationToken">Cancels the wait; the update may still have been written.</param>
    Task<LedgerResult> AddAsync(
        UpdateEntry update,
        bool alone,
        CancellationToken cancellationToken
    );

    /// <summary>Closes a leaf, and deletes the updates of forgotten devices. Its updates do not change after this returns. Idempotent.</summary>
    Task FenceAsync(string job, int round, int leaf, CancellationToken cancellationToken);

    /// <summary>Reads a leaf's updates in device order. Includes inline bytes only if <paramref name="withData"/> is set.</summary>
    IAsyncEnumerable<UpdateEntry> ReadAsync(
        string job,
        int round,
        int leaf,
        bool withData,
        CancellationToken cancellationToken
    );

    /// <summary>Stores a fenced leaf's aggregate result. Idempotent.</summary>
    Task SealAsync(string job, int round, LeafResult result, CancellationToken cancellationToken);

    /// <summary>Returns the sealed leaves' results, ordered by leaf number.</summary>
    Task<IReadOnlyList<LeafResult>> FindSealedAsync(
        string job,
        int round,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Credits a successful round to each contributing device and deletes the updates' content, in one transaction. Takes effect once,
    /// regardless of retries or caller.
    /// </summary>
    /// <param name="round">The round; its leaves are sealed.</param>
    /// <param name="privacyRho">The round's privacy cost per device, as ρ.</param>
    /// <param name="cancellationToken">Cancels the wait; the round may still have been counted.</param>
    Task CountAsync(string job, int round, double privacyRho, CancellationToken cancellationToken);

    /// <summary>Deletes the updates of earlier rounds, either entirely or only their content, so that retries still get their original response.</summary>
    Task ForgetAsync(
        string job,
        int beforeRound,
        bool contentOnly,
        CancellationToken cancellationToken
    );
}
