using System.Data.Common;
using Microsoft.Extensions.Options;

namespace OrleansMl.Storage.Operations;

/// <inheritdoc/>
internal sealed class DatabaseHealth(
    Database database,
    IOptions<DatabaseOptions> options,
    TimeProvider time
) : IDatabaseHealth
{
    public async Task<DatabaseStatus> CheckAsync(CancellationToken cancellationToken)
    {
        var limit = TimeSpan.FromSeconds(options.Value.HealthTimeoutSeconds);
        using var deadline = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            deadline.Token,
            cancellationToken
        );
        try
        {
            await ProbeAsync(either.Token);
            return new DatabaseStatus(true, "");
        }
        catch (DbException e)
        {
            return Away(PostgreSqlLogin.Describe(e));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Away($"no response within {limit.TotalSeconds:0} s");
        }

        async Task ProbeAsync(CancellationToken token)
        {
            try
            {
                await RunAsync(token);
            }
            catch (DbException e) when (DatabaseRetry.IsTransient(e))
            {
                // A dead pooled connection does not prove an outage. Retry with a new one.
                await RunAsync(token);
            }
        }

        async Task RunAsync(CancellationToken token)
        {
            await using var connection = await database.Reserved.OpenAsync(token);
            await connection.ScalarAsync("SELECT 1", token);
        }

        DatabaseStatus Away(string reason) =>
            new(false, $"The database {database.Location} is unavailable: {reason}");
    }
}
