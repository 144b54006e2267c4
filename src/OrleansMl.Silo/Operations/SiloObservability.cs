using Microsoft.Extensions.Logging.Console;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Silo.Operations;

/// <summary>Logs, traces and metrics of a silo process.</summary>
internal static class SiloObservability
{
    private const string OwnSources = "OrleansMl.*";
    private const string OrleansMeter = "Microsoft.Orleans";
    private static readonly string[] OrleansSources =
    [
        "Microsoft.Orleans.Runtime",
        "Microsoft.Orleans.Application",
    ];

    /// <summary>Adds logging, tracing and metrics.</summary>
    public static void AddObservability(
        this WebApplicationBuilder builder,
        SiloConfiguration configuration
    )
    {
        AddLogs(builder.Logging, configuration);
        var options = configuration.Telemetry;
        var telemetry = builder
            .Services.AddOpenTelemetry()
            .ConfigureResource(resource =>
                resource.AddService(
                    "orleansml",
                    serviceVersion: typeof(SiloObservability)
                        .Assembly.GetName()
                        .Version?.ToString(3),
                    serviceInstanceId: configuration.Silo.Name
                )
            )
            .WithMetrics(metrics =>
            {
                metrics
                    .AddMeter(OwnSources, OrleansMeter)
                    .AddAspNetCoreInstrumentation()
                    .AddRuntimeInstrumentation();
                metrics.AddView(new MetricViews(options).Of);
                if (options.Prometheus)
                    metrics.AddPrometheusExporter();
                if (options.OtlpEndpoint is { } endpoint)
                    metrics.AddOtlpExporter(otlp => SendTo(otlp, endpoint));
            });
        if (options.OtlpEndpoint is { } collector)
            telemetry.WithTracing(traces =>
                traces
                    .SetSampler(
                        new ParentBasedSampler(new TraceIdRatioBasedSampler(options.TraceRatio))
                    )
                    .AddSource([OwnSources, .. OrleansSources])
                    .AddAspNetCoreInstrumentation()
                    .AddOtlpExporter(otlp => SendTo(otlp, collector))
            );
    }

    private static void SendTo(OtlpExporterOptions exporter, string collector)
    {
        exporter.Endpoint = new Uri(collector);

        // The exporter looks for this variable in the host's configuration, which has only the silo's own keys.
        exporter.Headers = Environment.GetEnvironmentVariable("OTEL_EXPORTER_OTLP_HEADERS");
    }

    private static void AddLogs(ILoggingBuilder logging, SiloConfiguration configuration)
    {
        // Filters match by prefix, so "OrleansMl" needs its own to override "Orleans".
        logging.AddFilter("Orleans", LogLevel.Warning);
        logging.AddFilter("OrleansMl", LogLevel.Information);
        logging.AddFilter("Microsoft", LogLevel.Warning);
        logging.AddFilter("Microsoft.Hosting.Lifetime", LogLevel.Information);
        // This category logs no warnings, but enabling it creates an Activity per request.
        logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None);
        // This category logs a problem on every check. SiloCondition logs only transitions.
        logging.AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None);
        logging.AddFilter("System.Net.Http", LogLevel.Warning);
        logging.AddFilter("Polly", LogLevel.Warning);
        // This category logs client mistakes as errors. Server errors are logged separately.
        logging.AddFilter("Grpc.AspNetCore.Server.ServerCallHandler", LogLevel.Critical);
        logging.AddConfiguration(configuration.Root.GetSection("Logging"));
        var json =
            configuration.Telemetry.LogFormat == "json"
            || (configuration.Telemetry.LogFormat == "auto" && System.Console.IsOutputRedirected);
        if (json)
            logging.AddJsonConsole(options =>
            {
                options.UseUtcTimestamp = true;
                options.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ";
                options.IncludeScopes = false;
            });
        else
            logging.AddSimpleConsole(options =>
            {
                options.SingleLine = true;
                options.TimestampFormat = "HH:mm:ss ";
                options.ColorBehavior = LoggerColorBehavior.Default;
            });
    }
}
