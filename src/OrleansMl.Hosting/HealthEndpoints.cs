using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Security;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting;

/// <summary>
/// The silo's checks and the routes that tell of them. A check that finds what only makes the silo do less, a database that is
/// away or a full disk, answers <see cref="HealthStatus.Degraded"/>: it is told everywhere, and the silo stays ready. Only checks
/// with the tag <see cref="Ready"/> end readiness; probes run these, so they must answer from memory.
/// </summary>
internal static class HealthEndpoints
{
    /// <summary>The tag of checks that decide whether callers are sent here.</summary>
    public const string Ready = "ready";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>Adds the checks, which run every few seconds whoever asks.</summary>
    public static IServiceCollection AddSiloHealth(this IServiceCollection services)
    {
        services
            .AddHealthChecks()
            .AddCheck<SiloHealth>("silo", tags: [Ready])
            .AddCheck<DatabaseCheck>("database")
            .AddCheck<SiloDisks>("disk");
        services.AddSingleton<SiloCondition>();
        services.AddSingleton<IHealthCheckPublisher>(provider =>
            provider.GetRequiredService<SiloCondition>()
        );
        services.Configure<HealthCheckPublisherOptions>(options =>
            (options.Delay, options.Period) = (TimeSpan.Zero, Period)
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
        app.MapGet(
                "/health",
                (SiloCondition condition) => Results.Json(new { problems = condition.Problems })
            )
            .Needs(Permission.Read, ModelScope.All)
            .FiltersByProject();
    }

    // Open to all, so it names the checks and keeps to itself what they found, which names hosts and folders.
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
