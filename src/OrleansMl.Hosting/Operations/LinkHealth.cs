using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Core.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>Makes a silo that is cut off from the cluster unready.</summary>
internal sealed class LinkHealth(ClusterLinks links) : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    ) =>
        Task.FromResult(
            links.Status.CutOff is { } reason
                ? HealthCheckResult.Unhealthy(reason)
                : HealthCheckResult.Healthy("The silo is connected to the cluster.")
        );
}
