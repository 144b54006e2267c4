using System.Collections.Concurrent;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Federated.Packaging;

namespace OrleansMl.Grains.Tests.Federated.Evaluations;

/// <summary>Builds the package that a test has supplied for each version, and records the builds.</summary>
internal sealed class VersionPackages : IDevicePackages
{
    public ConcurrentDictionary<ModelVersionId, DevicePackage> Known { get; } = new();

    public ConcurrentQueue<int> Built { get; } = new();

    public Task CheckAsync(
        ModelVersionId start,
        string? tuning,
        int batch,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    public Task<DevicePackage> BuildAsync(
        string job,
        ModelVersionId start,
        string? tuning,
        long seed,
        CancellationToken cancellationToken
    ) => BuildAsync(start, cancellationToken);

    public Task<DevicePackage> BuildAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        Built.Enqueue(version.Version);
        return Task.FromResult(Known[version]);
    }

    public Task CancelAsync(string job, ModelVersionId start, string? tuning, long seed) =>
        Task.CompletedTask;
}
