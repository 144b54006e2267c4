using System.Collections.Concurrent;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Federated.Tests.Evaluations;

/// <summary>Builds the package that a test has supplied for each version, and records the builds.</summary>
internal sealed class VersionPackages : IDevicePackages
{
    public ConcurrentDictionary<ModelVersionId, DevicePackage> Known { get; } = new();

    public ConcurrentQueue<int> Built { get; } = new();

    public Task CheckAsync(
        PackageRequest request,
        int batch,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    public Task<DevicePackage> BuildAsync(
        string job,
        PackageRequest request,
        CancellationToken cancellationToken
    ) => BuildAsync(request.Start!.Value, cancellationToken);

    public Task<DevicePackage> BuildAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        Built.Enqueue(version.Version);
        return Task.FromResult(Known[version]);
    }

    public Task CancelAsync(string job, PackageRequest request) => Task.CompletedTask;
}
