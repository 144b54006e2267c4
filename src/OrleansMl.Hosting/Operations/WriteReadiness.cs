using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace OrleansMl.Hosting.Operations;

/// <summary>Makes a silo unready while the database's setup rejects its writes. An outage does not, because it ends without an administrator.</summary>
internal sealed class WriteReadiness(DatabaseCheck database) : IHealthCheck
{
    public const string Name = "writes";

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    ) =>
        Task.FromResult(
            database.Rejection is { } cause
                ? HealthCheckResult.Unhealthy(cause)
                : HealthCheckResult.Healthy("No table rejects writes.")
        );
}
