using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

internal static class Telemetry
{
    /// <summary>Sends logs, metrics and traces to the collector that Aspire configures.</summary>
    public static void AddTelemetry(this WebApplicationBuilder builder)
    {
        if (builder.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"] is null)
            return;

        builder.Logging.AddOpenTelemetry(logs => logs.IncludeFormattedMessage = true);
        builder
            .Services.AddOpenTelemetry()
            .WithMetrics(metrics => metrics.AddAspNetCoreInstrumentation().AddMeter("OrleansMl.*"))
            .WithTracing(traces => traces.AddAspNetCoreInstrumentation().AddSource("OrleansMl.*"))
            .UseOtlpExporter();
    }
}
