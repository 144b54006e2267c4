using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Core.Security;

namespace OrleansMl.Hosting.Operations;

/// <summary>Reports problems of named resources. Every project can read the result, so a cluster with projects gets only a summary.</summary>
internal sealed class ResourceCheck(
    IEnumerable<string> problems,
    string summary,
    IProjects projects
) : IHealthCheck
{
    /// <summary>Creates a check of the problems that a service lists.</summary>
    public static HealthCheckRegistration Of<T>(
        string name,
        Func<T, IEnumerable<string>> list,
        string summary
    )
        where T : notnull =>
        new(
            name,
            provider => new ResourceCheck(
                list(provider.GetRequiredService<T>()),
                summary,
                provider.GetRequiredService<IProjects>()
            ),
            HealthStatus.Degraded,
            tags: null
        );

    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    ) =>
        Task.FromResult(
            string.Join(' ', problems) is { Length: > 0 } details
                ? HealthCheckResult.Degraded(projects.Any ? summary : details)
                : HealthCheckResult.Healthy()
        );
}
