using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>Checks that this silo can reach the database and write to it.</summary>
internal sealed class DatabaseCheck(IDatabaseHealth database) : IHealthCheck
{
    private volatile string? _rejection;

    /// <summary>Why the database rejected writes at the last check; null if it accepted them or was unavailable.</summary>
    public string? Rejection => _rejection;

    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    )
    {
        var status = await database.CheckAsync(cancellationToken);
        _rejection = status.RejectsWrites ? status.Detail : null;
        return status.Available
            ? HealthCheckResult.Healthy("The database is reachable.")
            : HealthCheckResult.Degraded(status.Detail);
    }
}
