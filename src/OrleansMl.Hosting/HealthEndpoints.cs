using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Security;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Security;

namespace OrleansMl.Hosting;

/// <summary>
/// The silo's health checks and endpoints. Partial failures, such as an unavailable database or a full disk, report
/// <see cref="HealthStatus.Degraded"/>, which is shown everywhere but leaves the silo ready. Only checks tagged <see cref="Ready"/> affect
/// readiness; probes run them, so they must respond from memory.
/// </summary>
internal static class HealthEndpoints
{
    /// <summary>The tag of readiness checks.</summary>
    public const string Ready = "ready";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>Registers the checks, which run every few seconds regardless of probes.</summary>
    public static IServiceCollection AddSiloHealth(this IServiceCollection services)
    {
        services
            .AddHealthChecks()
            .AddCheck<WarmUpCheck>(WarmUpCheck.Name, tags: [Ready])
            .AddCheck<SiloHealth>("silo", tags: [Ready])
            .AddCheck<LinkHealth>("links", tags: [Ready])
            .AddCheck<KeyRingHealth>("keys", tags: [Ready])
            .AddCheck<WriteReadiness>(WriteReadiness.Name, tags: [Ready])
            .AddCheck<DatabaseCheck>("database")
            .AddCheck<PredictionLogCheck>("predictions")
            .AddCheck<ArtifactStoreCheck>("artifacts")
            .AddCheck<SiloDisks>("disk");
        services.AddSingleton<DatabaseCheck>();
        services.AddSingleton<SiloCondition>();
        services.AddSingleton<IHealthCheckPublisher>(provider =>
            provider.GetRequiredService<SiloCondition>()
        );
        services.Configure<HealthCheckPublisherOptions>(options =>
        {
            options.Delay = TimeSpan.Zero;
            options.Period = Period;
        });
        // Warming up is a normal part of starting, and must not be reported as a problem. The database check reports rejected writes.
        services.Configure<HealthCheckPublisherOptions>(options =>
            options.Predicate = check => check.Name is not (WarmUpCheck.Name or WriteReadiness.Name)
        );
        return services;
    }

    /// <summary>Maps <c>/health</c>, <c>/health/live</c> and <c>/health/ready</c>.</summary>
    public static void MapSiloHealth(this WebApplication app)
    {
        app.MapHealthChecks("/health/live", new HealthCheckOptions { Predicate = _ => false })
            .IsOpen();
        app.MapHealthChecks(
                "/health/ready",
                new HealthCheckOptions
                {
                    Predicate = check => check.Tags.Contains(Ready),
                    ResponseWriter = WriteAsync,
                }
            )
            .IsOpen();
        app.MapGet("/health", (SiloCondition condition) =>
                Results.Json(new { problems = condition.Problems })
            )
            .Needs(Permission.Read, ModelScope.All)
            .FiltersByProject();
    }

    // Unauthenticated, so list only check names. Their details contain hosts and paths.
    private static Task WriteAsync(HttpContext context, HealthReport report)
    {
        context.Response.ContentType = "text/plain";
        var problems = context.RequestServices.GetRequiredService<SiloCondition>().Problems.Keys;
        return context.Response.WriteAsync(
            report.Status == HealthStatus.Healthy && problems.Any()
                ? $"{HealthStatus.Degraded}: {string.Join(", ", problems.Order(StringComparer.Ordinal))}"
                : report.Status.ToString(),
            context.RequestAborted
        );
    }
}
