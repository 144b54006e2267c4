using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansMl.Core.Operations;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Training;

namespace OrleansMl.Hosting.Applications;

/// <summary>Describes an application's silo to the other silos.</summary>
internal static class AppMetadata
{
    public const string DatabaseKey = "oml.database";

    public static void Fill(Dictionary<string, string> metadata, IServiceProvider services)
    {
        var settings = services.GetRequiredService<AppSettings>();
        var configuration = settings.Configuration;
        var routes = services.GetRequiredService<AppRoutes>();
        var address = services
            .GetRequiredService<IOptions<EndpointOptions>>()
            .Value.AdvertisedIPAddress;

        var url = settings.PublicUrl;
        if (
            url is null
            && routes.HasApi
            && AppAddresses.FindOrigin(services, address) is { } origin
        )
            url = origin + routes.Prefix;

        foreach (var (key, value) in PublishedMetadata.Create(configuration, url, grpcUrl: null))
            metadata[key] = value;
        metadata[DatabaseKey] = $"{configuration.Storage.Database.Provider}";
        if (!services.GetRequiredService<IWorkerLauncher>().IsInstalled)
            metadata[SiloMetadataKeys.Accelerators] = "";
    }
}
