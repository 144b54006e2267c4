using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>Checks that this silo can reach the database.</summary>
internal sealed class DatabaseCheck(IDatabaseHealth database) : IHealthCheck
{
    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    )
    {
        var status = await database.CheckAsync(cancellationToken);
        return status.Available
            ? HealthCheckResult.Healthy("The database is reachable.")
            : HealthCheckResult.Degraded(status.Detail);
    }
}
