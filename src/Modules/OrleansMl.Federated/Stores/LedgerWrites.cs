using System.Data.Common;
using OrleansMl.Federated.Core;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Federated.Stores;

/// <summary>Commits the rows of concurrent devices together, within the limits of <see cref="FederatedStorageOptions"/>. Thread-safe.</summary>
/// <param name="write">Idempotent work that returns a result per row.</param>
internal sealed class LedgerWrites<T>(
    Database database,
    TimeProvider time,
    FederatedStorageOptions options,
    string what,
    Func<DbConnection, IReadOnlyList<T>, CancellationToken, Task<LedgerResult[]>> write
)
{
    // Keeps lock times short.
    private const long MaxGroupBytes = 8 << 20;
    private const int BytesPerRow = 1 << 10;

    private readonly GroupedWrites<ValueTuple, T, LedgerResult> _writes = new(
        database,
        time,
        what,
        MaxGroupBytes,
        (connection, _, rows, token) => write(connection, rows, token)
    )
    {
        MaxItems = options.CommitBatch,
        Capacity = (
            (long)options.CommitQueueMebibytes << 20,
            Invariant(
                $"Updates are arriving faster than the database can store them, and {options.CommitQueueMebibytes} MiB are waiting to be written. Send the update again later."
            )
        ),
    };

    /// <summary>Completes when the row is durable. A canceled row may still be written.</summary>
    /// <param name="bytes">The size of the row's data.</param>
    public Task<LedgerResult> AddAsync(
        T row,
        int bytes,
        bool alone,
        CancellationToken cancellationToken
    ) => _writes.WriteAsync(key: default, row, BytesPerRow + bytes, alone, cancellationToken);
}
