using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Hosting.Training;

namespace OrleansMl.Hosting;

/// <summary>
/// Reports ready while the silo is an active member and is not leaving. Checks no dependencies: a shared outage would take all silos out of
/// service, although each can still serve its loaded models.
/// </summary>
internal sealed class SiloHealth(ISiloStatusOracle membership, WorkerSupervisor supervisor)
    : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    ) =>
        Task.FromResult(
            supervisor.Draining ? HealthCheckResult.Unhealthy("The silo is leaving the cluster.")
            : membership.CurrentStatus != SiloStatus.Active
                ? HealthCheckResult.Unhealthy(
                    $"The silo's status is {membership.CurrentStatus}, expected Active."
                )
            : HealthCheckResult.Healthy("The silo is an active member of the cluster.")
        );
}
