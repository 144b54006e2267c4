namespace OrleansMl.Core.Federated;

/// <summary>The truth about who contributed to a round: an update counts if and only if its row was written while its leaf was open.</summary>
public interface IUpdateLedger
{
    /// <summary>Opens a round's leaves, numbered from 0; those that are there stay as they are.</summary>
    Task OpenAsync(string job, int round, int leaves, CancellationToken cancellationToken);

    /// <summary>
    /// Writes an update, once for its job, base round and device, together with the reference of its artifact (owner
    /// <c>federated/JOB/ROUND</c>); durable when this returns. Calls that come while others are being written share the next
    /// transaction.
    /// </summary>
    /// <param name="update">The update.</param>
    /// <param name="alone">Whether it gets a transaction of its own.</param>
    /// <param name="cancellationToken">Ends the wait; the update may have been written.</param>
    Task<LedgerResult> AddAsync(
        UpdateEntry update,
        bool alone,
        CancellationToken cancellationToken
    );

    /// <summary>Closes a leaf: nothing is added to it after this returned. Repeating is harmless.</summary>
    Task FenceAsync(string job, int round, int leaf, CancellationToken cancellationToken);

    /// <summary>A leaf's updates by their devices' numbers; without their inline bytes unless <paramref name="withData"/>.</summary>
    IAsyncEnumerable<UpdateEntry> ReadAsync(
        string job,
        int round,
        int leaf,
        bool withData,
        CancellationToken cancellationToken
    );

    /// <summary>Keeps what a fenced leaf's updates came to. Repeating is harmless.</summary>
    Task SealAsync(string job, int round, LeafResult result, CancellationToken cancellationToken);

    /// <summary>The results of the leaves that are sealed, by number.</summary>
    Task<IReadOnlyList<LeafResult>> FindSealedAsync(
        string job,
        int round,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Counts a round that succeeded for each device that an update of it is from, and forgets the updates' content, in one transaction: once,
    /// however often and by whomever this is repeated.
    /// </summary>
    /// <param name="job">The job.</param>
    /// <param name="round">The round; its leaves are sealed.</param>
    /// <param name="privacyRho">What it cost each device of its privacy, as ρ.</param>
    /// <param name="cancellationToken">Ends the wait; it may have been counted.</param>
    Task CountAsync(string job, int round, double privacyRho, CancellationToken cancellationToken);

    /// <summary>Forgets the updates of rounds before one: their content alone, so that a repeat still gets its answer, or all.</summary>
    Task ForgetAsync(
        string job,
        int beforeRound,
        bool contentOnly,
        CancellationToken cancellationToken
    );
}
