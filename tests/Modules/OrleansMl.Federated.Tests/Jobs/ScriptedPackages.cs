using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Federated.Tests.Jobs;

/// <summary>Builds the device package that a test supplies, and fails while there is none.</summary>
internal sealed class ScriptedPackages : IDevicePackages
{
    public DevicePackage? Package { get; set; }

    public Task CheckAsync(
        PackageRequest request,
        int batch,
        CancellationToken cancellationToken
    ) =>
        Package is null
            ? throw new InvalidInputException("No gradient for Hardmax.")
            : Task.CompletedTask;

    public Task<DevicePackage> BuildAsync(
        string job,
        PackageRequest request,
        CancellationToken cancellationToken
    ) => Task.FromResult(Package!);

    public Task<DevicePackage> BuildAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => Task.FromResult(Package!);

    public Task CancelAsync(string job, PackageRequest request) => Task.CompletedTask;
}
