using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Erasure.Datasets;

/// <summary>Erases what a module stores about a dataset's rows. It runs while the version still has them, and must be idempotent.</summary>
internal interface IRowErasure
{
    /// <param name="positions">The rows that keys lead to, besides those that contain a value.</param>
    Task RunAsync(
        ErasureAttempt attempt,
        DatasetManifest version,
        HashSet<long> positions,
        CancellationToken cancellationToken
    );
}
