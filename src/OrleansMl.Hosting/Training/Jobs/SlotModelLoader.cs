using OrleansMl.Contracts.Models;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Hosting.Training.Jobs;

/// <inheritdoc/>
internal sealed class SlotModelLoader(SupervisorServices services) : ISlotModelLoader
{
    /// <inheritdoc/>
    public async Task<ISlotModels> LoadAsync(
        string slot,
        string task,
        int attempt,
        IReadOnlyList<ModelVersionSnapshot> versions,
        CancellationToken cancellationToken
    )
    {
        var models = new SlotModels(services, slot, task, attempt, cancellationToken);
        try
        {
            await models.StartAsync(versions);
            return models;
        }
        catch
        {
            await models.DisposeAsync();
            throw;
        }
    }
}
