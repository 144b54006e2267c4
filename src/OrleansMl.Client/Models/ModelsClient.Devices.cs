using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Models;

public sealed partial class ModelsClient
{
    /// <summary>Lists the versions that devices get for a model's aliases.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<IReadOnlyList<DevicePublication>> ListPublicationsAsync(
        string model,
        CancellationToken cancellationToken = default
    ) => Path(model).Add("devices").GetAsync<IReadOnlyList<DevicePublication>>(cancellationToken);

    /// <summary>Publishes an alias to all devices of the model's project. A version may still be packaged after this returns.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<DevicePublication> PublishToDevicesAsync(
        string model,
        string alias,
        PublicationRequest? request = null,
        CancellationToken cancellationToken = default
    ) =>
        Path(model)
            .Add("devices", alias)
            .PutAsync<DevicePublication>(
                GatewayContent.Json(request ?? new PublicationRequest()),
                cancellationToken
            );

    /// <summary>Stops sending an alias's versions to devices. They keep the version that they have.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<DevicePublication> UnpublishFromDevicesAsync(
        string model,
        string alias,
        CancellationToken cancellationToken = default
    ) => Path(model).Add("devices", alias).DeleteAsync<DevicePublication>(cancellationToken);

    /// <summary>Downloads a published alias's version as a file to bundle with an app, and returns its size in bytes.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<long> ExportForDevicesAsync(
        string model,
        string alias,
        string path,
        CancellationToken cancellationToken = default
    )
    {
        var call = Path(model).Add("devices", alias, "file").Get() with
        {
            Accept = "application/octet-stream",
            Transfer = true,
        };
        return new FileDownload(_transport, call, path).RunAsync(cancellationToken);
    }
}
