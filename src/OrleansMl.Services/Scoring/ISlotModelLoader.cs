using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Scoring;

/// <summary>Starts workers that score batches on this silo's compute slots.</summary>
public interface ISlotModelLoader
{
    /// <summary>Loads versions on the slot that an attempt of a task holds.</summary>
    /// <param name="cancellationToken">Also kills the worker later.</param>
    Task<ISlotModels> LoadAsync(
        string slot,
        string task,
        int attempt,
        IReadOnlyList<ModelVersionSnapshot> versions,
        CancellationToken cancellationToken
    );
}
