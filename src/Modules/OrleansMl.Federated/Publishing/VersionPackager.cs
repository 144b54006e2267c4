using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Publishing;

/// <summary>Derives the files for devices of a version that no federated job has published.</summary>
internal sealed class VersionPackager(
    DevicePublications publications,
    ILocalArtifacts artifacts,
    IDevicePackages? packages = null
)
{
    /// <exception cref="InvalidInputException">Devices cannot run the version.</exception>
    public async Task<DeviceVersionFiles> BuildAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (await publications.FindObstacleAsync(version, cancellationToken) is { } obstacle)
            throw new InvalidInputException(obstacle);

        var package = await packages!.BuildAsync(version, cancellationToken);
        using var lease = await artifacts.AcquireAsync(package.Weights, cancellationToken);
        using var source = SafetensorsSource.Open(lease.Path);
        var model = new DevicePlanModel
        {
            Tensors =
            [
                .. source.Header.Entries.Select(entry => new DeviceTensor
                {
                    Name = entry.Name,
                    Shape = entry.Shape,
                }),
            ],
            Graph = package.ToGraph(batch: 1),
        };
        var weights = new DeviceFile { Sha256 = package.Weights, Bytes = source.Header.FileBytes };
        return new(model, weights, package.Files, Work: null);
    }
}
