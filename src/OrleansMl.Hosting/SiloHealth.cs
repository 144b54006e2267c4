using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Hosting.Training;

namespace OrleansMl.Hosting;

/// <summary>
/// Ready: an active member of its cluster that is not leaving. It asks nobody: what is away for all silos at once would take
/// them all out of service, though each still answers what it has loaded.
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
