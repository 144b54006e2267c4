using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Services.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>Keeps a new silo unready until it has loaded the models that the cluster is serving.</summary>
internal sealed class WarmUpCheck(WarmSilos warm) : IHealthCheck
{
    public const string Name = "warm-up";

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    ) =>
        Task.FromResult(
            warm.LocalWarmUp.IsCompleted
                ? HealthCheckResult.Healthy("The silo has warmed up.")
                : HealthCheckResult.Unhealthy("The silo is loading the models that are in use.")
        );
}
