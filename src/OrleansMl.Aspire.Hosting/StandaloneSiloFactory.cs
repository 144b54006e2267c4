using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace OrleansMl.Aspire.Hosting;

/// <summary>Runs <c>oml up</c>.</summary>
internal sealed class StandaloneSiloFactory(string command) : SiloFactory("", "OML_")
{
    public override void AddSilo(IResourceBuilder<OrleansMlResource> cluster, string name)
    {
        var silo = cluster.ApplicationBuilder.AddExecutable(name, command, ".").WithOtlpExporter();
        Join(cluster, silo);

        silo.WithArgs("up", "--url", silo.GetEndpoint(Endpoint), "--data")
            .WithArgs(context => context.Args.Add(DataDirectoryOf(cluster, name)))
            .WithEnvironment("OML_Silo__ClusterId", cluster.Resource.ClusterId)
            .WithEnvironment("OML_Telemetry__LogFormat", "text")
            .WithEnvironment("OML_Telemetry__TraceRatio", "1")
            .WithEnvironment(context =>
            {
                var variables = context.EnvironmentVariables;
                if (variables.TryGetValue("OTEL_EXPORTER_OTLP_ENDPOINT", out var collector))
                    variables["OML_Telemetry__OtlpEndpoint"] = collector;
                if (cluster.Resource.Database is not { } database)
                    return;

                variables["OML_Storage__Database__Provider"] = "PostgreSql";
                variables["OML_Storage__Database__ConnectionString"] =
                    new ConnectionStringReference(database, optional: false);
                variables["OML_Storage__Artifacts__Kind"] = "PostgreSql";
            });
    }
}
