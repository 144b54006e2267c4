using System.Data.Common;
using System.Globalization;
using Npgsql;

namespace OrleansMl.Storage.Operations.Failovers;

/// <summary>
/// Decides whether one operation on PostgreSQL may be acknowledged. If a timeout or an operator cancels a commit's wait for the synchronous
/// replica, PostgreSQL reports success with a warning, and other sessions see the rows. Not thread-safe.
/// </summary>
internal sealed class CommitWatch(CommitLedger ledger)
{
    private const string ReceiptState = "OM002";

    // The warning has no SQLSTATE of its own, and its text is translated.
    private const string ReplicaWaitRoutine = "SyncRepWaitForLSN";

    // Its trigger writes a receipt, which reaches the replica after everything that is visible now.
    private const string EmptyWrite = "DELETE FROM oml_place WHERE false";

    private static readonly AsyncLocal<CommitWatch?> Ambient = new();

    private readonly long _beganAt = ledger.Time.GetTimestamp();
    private string? _receipt;
    private bool _isWaitCanceled;

    /// <summary>The watch of the enclosing <see cref="RunAsync"/>, or null.</summary>
    public static CommitWatch? Current => Ambient.Value;

    /// <summary>Runs and confirms a call of one of Orleans' providers, which open and close their connections themselves.</summary>
    public static async Task RunAsync(CommitLedger? ledger, Func<Task> call)
    {
        var watch = ledger is null ? null : new CommitWatch(ledger);
        Ambient.Value = watch;
        await call();
        watch?.Confirm();
    }

    public CommitWatch Attach(DbConnection connection)
    {
        ((NpgsqlConnection)connection).Notice += OnNotice;
        return this;
    }

    /// <summary>Confirms an operation that has succeeded.</summary>
    /// <exception cref="NpgsqlException">A transient error: the replica may lack the commit.</exception>
    public void Confirm()
    {
        if (_isWaitCanceled)
            throw new NpgsqlException(
                "The synchronous replica did not confirm the commit, so a failover may lose it.",
                new TimeoutException()
            );

        if (_receipt?.Split(' ') is [var period, var session, var number])
            ledger.Add(
                new CommitReceipt(
                    long.Parse(period, CultureInfo.InvariantCulture),
                    session,
                    long.Parse(number, CultureInfo.InvariantCulture),
                    _beganAt,
                    ledger.Time.GetTimestamp()
                )
            );
    }

    /// <summary>Like <see cref="Confirm"/>. An operation that only read may have found the unreplicated result of an earlier attempt, so it waits too.</summary>
    /// <param name="isCommand">Whether the operation was meant to write. A query waits only while the replica is in doubt.</param>
    public async Task ConfirmAsync(
        DbConnection connection,
        bool isCommand,
        CancellationToken cancellationToken
    )
    {
        if (_receipt is null && ledger.AwaitsReplica && (isCommand || ledger.IsInDoubt))
            await connection.RunAsync(EmptyWrite, cancellationToken);
        Confirm();
    }

    private void OnNotice(object sender, NpgsqlNoticeEventArgs received)
    {
        if (received.Notice.SqlState == ReceiptState)
        {
            _receipt = received.Notice.MessageText;
        }
        else if (received.Notice.Routine == ReplicaWaitRoutine)
        {
            _isWaitCanceled = true;
            ledger.Doubt();
        }
    }
}
