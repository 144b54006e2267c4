using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Privacy;
using OrleansMl.Services.Training.Data;

namespace OrleansMl.Services.Training;

/// <summary>Rejects a private run whose ε would not cover its version, for reasons that the planner cannot see.</summary>
public sealed class PrivateSubmission(
    IGrainFactory grains,
    DataResolver resolver,
    TrainingStarts starts,
    IClusterUpgrade? upgrade = null
)
{
    /// <summary>Returns the configuration with the row count that it may be planned with.</summary>
    internal async Task<TrainingConfig> PrepareAsync(
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        var dataset = (await resolver.ResolveTrainingAsync(config, cancellationToken)).Rows;
        IndependentRows.Require(config, dataset);
        if (config.StartFrom is { } start)
            await RequireUnseenAsync(start.Model, dataset.Id.Name, cancellationToken);
        if (dataset.Policy is not null)
            return config;

        if (upgrade is not null && await upgrade.IsOpenAsync(cancellationToken))
            throw new ConflictException(
                "privacy: a silo of the previous release would store exact metrics with this run's version. Submit the run after 'oml upgrade finish'."
            );
        return config with
        {
            NoisyRows = NoisyRowCount.Draw(dataset, config.Privacy!, new SecureRandom()),
        };
    }

    // The new version would inherit weights, scales and vocabularies that came from the rows outside of its ε.
    private async Task RequireUnseenAsync(
        string start,
        string dataset,
        CancellationToken cancellationToken
    )
    {
        HashSet<ModelVersionId> visited = [];
        ModelVersionId? next = (await starts.FindAsync(start, cancellationToken)).Version;
        while (next is { } id && visited.Add(id))
        {
            // The version's own grain also knows an ancestor that is in the trash.
            var version = await grains
                .GetGrain<IModelVersionGrain>($"{id}")
                .GetAsync(cancellationToken);
            if (version?.Lineage.NamesDataset(dataset) is true)
                throw new InvalidInputException(
                    $"start_from: {start} was already trained on the dataset '{dataset}', or descends from a version that was, so privacy.epsilon would not cover it. Start from a model that was trained on public data, or remove start_from."
                );
            next = version?.Lineage.Parent;
        }
    }
}
