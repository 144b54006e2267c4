using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Publishing;

/// <summary>Keeps a version's files for devices as long as the version exists. Keyed by <c>MODEL@VERSION</c>; all calls are idempotent.</summary>
[Alias("oml.IDeviceVersionGrain")]
internal interface IDeviceVersionGrain : IGrainWithStringKey
{
    [Alias("Get")]
    Task<DeviceVersion> GetAsync(CancellationToken cancellationToken);

    /// <summary>Starts to package the version if it has no files, and returns without waiting.</summary>
    [Alias("Package")]
    Task<DeviceVersion> PackageAsync(CancellationToken cancellationToken);

    /// <summary>Publishes the version to a job's devices. A version keeps its first files, which devices have cached.</summary>
    [Alias("AddJob")]
    Task AddJobAsync(
        string job,
        CohortSpec cohort,
        DeviceVersionFiles files,
        CancellationToken cancellationToken
    );

    [Alias("Delete")]
    Task DeleteAsync(CancellationToken cancellationToken);
}
