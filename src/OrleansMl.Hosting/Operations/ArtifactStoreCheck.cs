using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Storage.Artifacts;

namespace OrleansMl.Hosting.Operations;

/// <summary>Reports a failing artifact store as degraded, because loaded models are still served.</summary>
internal sealed class ArtifactStoreCheck(IArtifactStoreHealth store) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    ) =>
        Task.FromResult(
            store.Problem is { } problem
                ? HealthCheckResult.Degraded(problem)
                : HealthCheckResult.Healthy("No recent request to the artifact store failed.")
        );
}
