using System.Data.Common;
using System.Net.Sockets;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;
using Npgsql;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations.Setup;
using Polly;
using Polly.Retry;
using static System.FormattableString;

namespace OrleansMl.Storage.Operations;

/// <summary>Retries database work after transient failures, up to a time limit.</summary>
internal sealed partial class DatabaseRetry(
    TimeSpan limit,
    TimeProvider time,
    ILogger<DatabaseRetry> logger
)
{
    private static readonly ResiliencePropertyKey<long> Started = new("started");
    private readonly ILogger _logger = logger;

    private ResiliencePipeline Pipeline =>
        field ??= new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(
                new RetryStrategyOptions
                {
                    MaxRetryAttempts = int.MaxValue,
                    Delay = TimeSpan.FromMilliseconds(100),
                    BackoffType = DelayBackoffType.Exponential,
                    MaxDelay = TimeSpan.FromSeconds(5),
                    ShouldHandle = args =>
                        ValueTask.FromResult(
                            IsTransient(args.Outcome.Exception)
                                && time.GetElapsedTime(args.Context.Properties.GetValue(Started, 0))
                                    < limit
                        ),
                    OnRetry = args =>
                    {
                        LogRetry(
                            args.Context.OperationKey ?? "",
                            args.AttemptNumber + 1,
                            PostgreSqlLogin.Describe(args.Outcome.Exception!)
                        );
                        return default;
                    },
                }
            )
            .Build();

    /// <summary>Null for work that continues while the silo is suspended.</summary>
    public ClusterLinks? Links { get; init; }

    /// <summary>
    /// With several hosts, none is the primary until a replica is promoted. Npgsql has no type or code for this error. If it tried to
    /// connect, it wraps the hosts' errors, and does not call the result transient even if all of them are.
    /// </summary>
    public static bool LacksPrimary(Exception? exception) =>
        exception is NpgsqlException
        && (
            exception.InnerException is AggregateException hosts
                ? hosts.InnerExceptions.All(error =>
                    error is TimeoutException or SocketException || IsTransient(error)
                )
                : exception.Message.StartsWith("No suitable host", StringComparison.Ordinal)
        );

    /// <summary>Whether the database's disk is full or has failed.</summary>
    public static bool IsDiskFault(Exception? exception) =>
        IsDiskFull(exception)
        || exception is PostgresException { SqlState: PostgresErrorCodes.IoError };

    /// <summary>Explains an error for which <see cref="IsDiskFault"/> holds.</summary>
    public static UnavailableException DescribeDiskFault(
        string what,
        string location,
        DbException error
    ) =>
        IsDiskFull(error)
            ? new(
                $"The database {location} could not {what}: its disk is full. Free up disk space and try again; nothing was written.",
                DiskSpace.Full(error)
            )
            : new(
                $"The database {location} could not {what}: its disk failed. {error.Message}",
                error
            );

    /// <summary>Whether a row's values caused the error, so that other rows can still be written.</summary>
    public static bool IsCausedByRow(DbException error) =>
        error
            is SqliteException
                {
                    SqliteErrorCode: SqliteTooBig or SqliteConstraint or SqliteMismatch
                }
                or PostgresException
                {
                    SqlState: PostgresErrorCodes.ProgramLimitExceeded
                        or PostgresErrorCodes.RaiseException
                }
                // The classes of data exceptions and of violated constraints.
                or PostgresException { SqlState: ['2', '2' or '3', ..] };

    /// <summary>Checks for retryable errors: an unavailable or restarting server, a busy lock or a deadlock.</summary>
    public static bool IsTransient(Exception? exception) =>
        exception switch
        {
            SqliteException { SqliteErrorCode: SqliteBusy or SqliteLocked } => true,
            // Fail fast; callers do their own retries.
            _ when IsDiskFault(exception) => false,
            // The server rolled back a transaction that was idle for too long.
            PostgresException { SqlState: IdleInTransaction } => true,
            // A failover has demoted the server, or a managed server protects its disk.
            PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction } => true,
            _ when LacksPrimary(exception) => true,
            DbException e => e.IsTransient,
            _ => false,
        };

    public Task<T> ExecuteAsync<T>(
        string what,
        string location,
        Func<CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    ) =>
        DatabaseDeadline.RunAsync(
            Links,
            token => RunAsync(what, location, work, token),
            cancellationToken
        );

    private async Task<T> RunAsync<T>(
        string what,
        string location,
        Func<CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        var started = time.GetTimestamp();
        try
        {
            // Nearly every call succeeds at once. Bypassing Polly then saves time per statement, and loading it at startup.
            try
            {
                return await work(cancellationToken);
            }
            catch (DbException e) when (IsTransient(e))
            {
                return await RetryAsync(what, started, e, work, cancellationToken);
            }
        }
        catch (PostgresException e) when (e.SqlState == SqlSiloFence.Rejected)
        {
            throw new UnavailableException(
                $"This silo could not {what}, because it was removed from the cluster. Retry the request on another silo.",
                e
            )
            {
                IsOutage = true,
            };
        }
        catch (PostgresException e) when (SearchPath.IsRejected(e))
        {
            throw SearchPath.DescribeRejection(location, e);
        }
        catch (DbException e) when (IsDiskFault(e))
        {
            throw DescribeDiskFault(what, location, e);
        }
        catch (DbException e) when (IsTransient(e))
        {
            throw new UnavailableException(
                Invariant(
                    $"The database {location} could not {what} after retrying for {limit.TotalSeconds:0} s: {PostgreSqlLogin.Describe(e)} Check that the database is running and that the connection string is correct."
                ),
                e
            )
            {
                IsOutage = true,
            };
        }
    }

    private async Task<T> RetryAsync<T>(
        string what,
        long started,
        DbException firstFailure,
        Func<CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    )
    {
        var context = ResilienceContextPool.Shared.Get(what, cancellationToken);
        context.Properties.Set(Started, started);
        try
        {
            // The pipeline gets the first failure as its first attempt, so that it logs and waits before it retries.
            var attempts = 0;
            return await Pipeline.ExecuteAsync(
                async retry =>
                    await (
                        attempts++ == 0
                            ? Task.FromException<T>(firstFailure)
                            : work(retry.CancellationToken)
                    ),
                context
            );
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    private static bool IsDiskFull(Exception? exception) =>
        exception
            is SqliteException { SqliteErrorCode: SqliteFull }
                or PostgresException { SqlState: PostgresErrorCodes.DiskFull };

    private const string IdleInTransaction = "25P03";
    private const int SqliteBusy = 5;
    private const int SqliteLocked = 6;
    private const int SqliteFull = 13;
    private const int SqliteTooBig = 18;
    private const int SqliteConstraint = 19;
    private const int SqliteMismatch = 20;

    [LoggerMessage(
        EventId = 4001,
        Level = LogLevel.Warning,
        Message = "The database is unavailable or busy (trying to {What}, attempt {Attempt}): {Reason}"
    )]
    private partial void LogRetry(string what, int attempt, string reason);
}
