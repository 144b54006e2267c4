using OrleansMl.Contracts.Documents;

namespace OrleansMl.Storage.Operations;

/// <summary>Where membership, grain state, reminders, the catalog and metrics are kept.</summary>
public sealed class DatabaseOptions
{
    /// <summary>The database provider. Default: SQLite, which needs no installation.</summary>
    public DatabaseProvider Provider { get; set; } = DatabaseProvider.Sqlite;

    /// <summary>
    /// The driver's connection string, for example <c>Data Source=artifacts/oml/oml.db</c> or <c>Host=…;Database=…;Username=…</c>.
    /// PostgreSQL requires a connection string. With SQLite, the default is the embedded database in the silo's data folder. With
    /// PostgreSQL, <c>Maximum Pool Size</c> defaults to 10.
    /// </summary>
    public string ConnectionString { get; set; } = "";

    /// <summary>
    /// Whether the silo signs in to PostgreSQL with tokens of its identity (<c>Storage:Entra</c>) instead of a password. <c>SSL Mode</c>
    /// then defaults to <c>VerifyFull</c>. Default false.
    /// </summary>
    public bool UseEntra { get; set; }

    /// <summary>
    /// The PostgreSQL schema for all tables, which is created if necessary. It replaces the connection's search path. Default:
    /// <c>orleansml</c> in your own silo, otherwise empty, which keeps the search path.
    /// </summary>
    public string Schema { get; set; } = "";

    /// <summary>
    /// Seconds for which background work retries an idempotent call while the database is unavailable. Default 90, which is longer than
    /// a database restart or failover takes. HTTP and gRPC requests get 503 within 10 s regardless.
    /// </summary>
    [Range(0, 3_600)]
    public int RetrySeconds { get; set; } = 90;

    /// <summary>
    /// How many seconds the Orleans runtime waits for a connection during a database outage. Default 20. If the value is below
    /// <c>Membership:ResponseTimeoutSeconds</c>, callers get the database error instead of a timeout.
    /// </summary>
    [Range(0, 30)]
    public int OrleansRetrySeconds { get; set; } = 20;

    /// <summary>
    /// Seconds after which PostgreSQL aborts an idle transaction. Without this timeout, a frozen or disconnected silo would keep its row
    /// locks, and its runs could not move elsewhere. If the value is too small, the transactions of slow but healthy silos are aborted too,
    /// and must be retried. Default 10.
    /// </summary>
    [Range(1, 3_600)]
    public int IdleTransactionSeconds { get; set; } = 10;

    /// <summary>
    /// If the database does not respond within this many seconds, a health check or link probe fails. Default 3.
    /// </summary>
    [Range(1, 60)]
    public int HealthTimeoutSeconds { get; set; } = 3;
}
