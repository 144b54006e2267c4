using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Features;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Rows;
using OrleansMl.Services.Features;

namespace OrleansMl.Retraining.Steps;

/// <summary>Finds what a model has yet to learn from its topic.</summary>
internal sealed class TopicCycles(
    IGrainFactory grains,
    Cycles cycles,
    IOutcomeRowStore store,
    OutcomeDatasets datasets,
    TopicTables tables
)
{
    /// <exception cref="InvalidInputException">The champion has no topic.</exception>
    /// <exception cref="NotFoundException">The model or its dataset was deleted.</exception>
    public async Task<TopicCycle> OpenAsync(string model, CancellationToken cancellationToken)
    {
        var (snapshot, served) = await cycles.FindServedAsync(model, cancellationToken);
        var champion = TopicTask.Of(served);
        var state = await store.GetStateAsync(model, cancellationToken);
        var hasErasedRows = await datasets.HasErasedRowsAsync(served, cancellationToken);
        return new(
            snapshot,
            await grains.GetGrain<IModelTrafficGrain>(model).GetAsync(cancellationToken),
            champion,
            state,
            await datasets.FindAsync(champion.Dataset.Name, version: null, cancellationToken)
                ?? throw new NotFoundException($"Dataset '{champion.Dataset.Name}' was not found."),
            hasErasedRows,
            await FindBasisAsync(served.Id, state.Progress, cancellationToken)
                ?? (hasErasedRows ? null : served)
        );
    }

    /// <summary>Appends the acknowledged events to the dataset, as the model's feature view does every ten minutes.</summary>
    public async Task<TopicCycle> CollectAsync(
        TopicCycle cycle,
        CancellationToken cancellationToken
    )
    {
        var champion = cycle.Champion;
        var view = await FindViewAsync(champion, cancellationToken) is { } saved
            ? FeatureViewDocument.Parse(saved.Document)
            : null;
        if (view?.Topic != champion.Topic || view.Dataset?.Name != champion.Dataset.Name)
            throw new InvalidInputException(
                $"The feature view '{champion.View}' no longer appends the topic '{champion.Topic}' to the dataset '{champion.Dataset.Name}', which {champion.Version.Id} has learned. Promote the version that changed the view, or train the model again."
            );

        return cycle with
        {
            Rows = await tables.FindAsync(view, champion.Topic, version: null, cancellationToken),
        };
    }

    /// <summary>Checks whether a cycle would train. It writes nothing, so an idle model leaves no trail.</summary>
    public async Task<bool> IsDueAsync(string model, CancellationToken cancellationToken)
    {
        try
        {
            return await IsDueAsync(await OpenAsync(model, cancellationToken), cancellationToken);
        }
        catch (Exception error) when (error is InvalidInputException or NotFoundException)
        {
            // The status reports it.
            return false;
        }
    }

    public async Task<bool> IsDueAsync(TopicCycle cycle, CancellationToken cancellationToken) =>
        cycle.Obstacle is null
        && (
            cycle.HasNews
            || await tables.HasNewEventsAsync(cycle.Rows, cycle.Champion.Topic, cancellationToken)
        );

    public Task<FeatureViewSnapshot?> FindViewAsync(
        TopicTask champion,
        CancellationToken cancellationToken
    ) => grains.GetGrain<IFeatureViewGrain>(champion.View).GetAsync(null, cancellationToken);

    /// <summary>
    /// Returns the last cycle's version if it was not promoted. A training on all rows holds out some that the champion has learned, and can
    /// lose for that alone. Its update is compared on rows that are new to both.
    /// </summary>
    private async Task<ModelVersionSnapshot?> FindBasisAsync(
        ModelVersionId champion,
        ChampionProgress progress,
        CancellationToken cancellationToken
    ) =>
        progress.Champion == champion.Version
        && progress.Basis is { } number
        && await grains
            .GetGrain<IModelGrain>(champion.Name)
            .GetVersionAsync(number, cancellationToken)
            is { } basis
        && !await datasets.HasErasedRowsAsync(basis, cancellationToken)
            ? basis
            : null;
}
