using System.Data.Common;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Storage.Operations.Failovers;
using static System.FormattableString;

namespace OrleansMl.Storage.Operations;

/// <inheritdoc/>
internal sealed class DatabaseHealth(
    Database database,
    IOptions<DatabaseOptions> options,
    TimeProvider time,
    RollbackDetector? probes = null
) : IDatabaseHealth
{
    public async Task<DatabaseStatus> CheckAsync(CancellationToken cancellationToken)
    {
        if (probes?.WriteProblem is { } problem)
            return new(false, $"{problem} Writes to {database.Location} fail until that ends.");

        var limit = TimeSpan.FromSeconds(options.Value.HealthTimeoutSeconds);
        using var deadline = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            deadline.Token,
            cancellationToken
        );
        try
        {
            return await ProbeAsync(either.Token);
        }
        catch (DbException e)
        {
            return Away(PostgreSqlLogin.Describe(e));
        }
        catch (UnavailableException e)
        {
            // A new session had another schema.
            return new(false, e.Message) { RejectsWrites = true };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Away(Invariant($"no response within {limit.TotalSeconds:0} s"));
        }

        async Task<DatabaseStatus> ProbeAsync(CancellationToken token)
        {
            try
            {
                return await RunAsync(token);
            }
            catch (DbException e) when (DatabaseRetry.IsTransient(e))
            {
                // A dead pooled connection does not prove an outage. Retry with a new one.
                return await RunAsync(token);
            }
        }

        async Task<DatabaseStatus> RunAsync(CancellationToken token)
        {
            await using var connection = await database.Reserved.OpenAsync(token);
            await connection.ScalarAsync("SELECT 1", token);
            if (!await database.AcceptsWritesAsync(connection, token))
                return Away("it is read-only");

            return await database.FindWriteRejectionAsync(connection, token) is { } cause
                ? new(false, $"The database {database.Location} rejects writes: {cause}")
                {
                    RejectsWrites = true,
                }
                : new(true, "");
        }

        DatabaseStatus Away(string reason) =>
            new(false, $"The database {database.Location} is unavailable: {reason}");
    }
}
