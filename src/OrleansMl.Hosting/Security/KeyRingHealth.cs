using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;

namespace OrleansMl.Hosting.Security;

/// <summary>Keeps a silo unready while it cannot authenticate stored API keys.</summary>
internal sealed class KeyRingHealth(KeyRing keys, ClusterLinks links) : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    ) => Task.FromResult(Check());

    private HealthCheckResult Check()
    {
        if (keys.Revision < 0)
            return HealthCheckResult.Unhealthy("The silo has not loaded the API keys yet.");

        // In a shared database outage, every silo would be unready, although configured keys and tokens still work.
        return keys.IsOutOfDate && !links.Status.LacksDatabase
            ? HealthCheckResult.Unhealthy(
                $"The silo has been unable to reload the API keys for {keys.Age.TotalSeconds:0} s."
            )
            : HealthCheckResult.Healthy("The API keys are loaded.");
    }
}
