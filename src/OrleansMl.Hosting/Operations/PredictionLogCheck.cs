using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Hosting.Operations;

/// <summary>Reports predictions that could not be stored for their ground truth.</summary>
internal sealed class PredictionLogCheck(PredictionLosses losses) : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    ) =>
        Task.FromResult(
            losses.Problem is { } problem
                ? HealthCheckResult.Degraded(problem)
                : HealthCheckResult.Healthy("Predictions are stored.")
        );
}
