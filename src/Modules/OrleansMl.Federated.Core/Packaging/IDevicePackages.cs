using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Derives the files that devices train with from a model version.</summary>
public interface IDevicePackages
{
    /// <summary>Checks a request with a start version without a worker process.</summary>
    /// <param name="batch">The devices' batch size.</param>
    /// <exception cref="InvalidInputException">Devices cannot train the version. The message names the key or the operator.</exception>
    Task CheckAsync(PackageRequest request, int batch, CancellationToken cancellationToken);

    /// <summary>Builds and verifies the files on a compute slot. A repeated call finds the same task, and retries it if it has failed.</summary>
    /// <exception cref="InvalidInputException">The task failed.</exception>
    Task<DevicePackage> BuildAsync(
        string job,
        PackageRequest request,
        CancellationToken cancellationToken
    );

    /// <summary>Builds the files of an unchanged version, outside any job.</summary>
    /// <exception cref="InvalidInputException">The task failed.</exception>
    Task<DevicePackage> BuildAsync(ModelVersionId version, CancellationToken cancellationToken);

    /// <summary>Cancels the task, if it exists.</summary>
    Task CancelAsync(string job, PackageRequest request);
}
