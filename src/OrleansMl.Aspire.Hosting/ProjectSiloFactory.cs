using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace OrleansMl.Aspire.Hosting;

/// <summary>Runs a project that hosts OrleansMl in its own silo.</summary>
internal sealed class ProjectSiloFactory<TProject>(string prefix)
    : SiloFactory(prefix, "OrleansMl__")
    where TProject : IProjectMetadata, new()
{
    public override void AddSilo(IResourceBuilder<OrleansMlResource> cluster, string name)
    {
        // A launch profile would give every silo the same port.
        var silo = cluster.ApplicationBuilder.AddProject<TProject>(name, launchProfileName: null);
        Join(cluster, silo);

        silo.WithEndpoint(
                name: "silo",
                scheme: "tcp",
                env: "Orleans__Endpoints__SiloPort",
                isProxied: false
            )
            .WithEnvironment("Orleans__Endpoints__AdvertisedIPAddress", Loopback)
            .WithEnvironment("Orleans__Endpoints__GatewayPort", "0")
            .WithEnvironment("Orleans__ClusterId", cluster.Resource.ClusterId)
            .WithEnvironment(
                "DOTNET_ENVIRONMENT",
                cluster.ApplicationBuilder.Environment.EnvironmentName
            )
            .WithEnvironment("OrleansMl__DataDirectory", () => DataDirectoryOf(cluster, name))
            .WithEnvironment(context =>
            {
                if (cluster.Resource.Database is { } database)
                    context.EnvironmentVariables["OrleansMl__ConnectionString"] =
                        new ConnectionStringReference(database, optional: false);
            });
    }
}
