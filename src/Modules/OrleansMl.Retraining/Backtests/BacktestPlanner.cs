using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Retraining.Core.Backtests;
using OrleansMl.Retraining.Steps;
using OrleansMl.Services.Features;
using OrleansMl.Services.Features.Joins;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Retraining.Backtests;

/// <summary>Finds the configuration, the table, the views and the settings of a backtest. It reads no rows.</summary>
internal sealed class BacktestPlanner(
    IGrainFactory grains,
    Cycles cycles,
    IOutcomeRowStore store,
    FeatureViews views
)
{
    /// <param name="pinned">The table that the submission resolved; null to resolve it now.</param>
    /// <exception cref="InvalidInputException">The model cannot be replayed on the table.</exception>
    /// <exception cref="NotFoundException">The model, the table or a view does not exist.</exception>
    public async Task<BacktestPlan> PlanAsync(
        BacktestDocument document,
        DatasetReference? pinned,
        CancellationToken cancellationToken
    )
    {
        document.Check();
        var (config, policy) = document.Model is { } model
            ? await FindOwnAsync(model, cancellationToken)
            : (document.ParseTraining(), null);
        var dataset = pinned ?? document.Dataset ?? config!.Dataset;
        var table = await grains
            .GetGrain<IDatasetGrain>(dataset.Name)
            .GetVersionAsync(dataset.Version, cancellationToken)
            ?? throw new NotFoundException($"Dataset {dataset} was not found. Import it first.");

        config ??= BacktestConfigs.OfTarget(table, document.Target!, document.Except);
        config = BacktestConfigs.ForTable(config, table, document);

        // With features or encoders, the inputs are known only once the task runs. So is the type that replaces 'auto'.
        if (
            config.Features.Count == 0
            && !config.EncoderReferences.Any()
            && !TrainingPlanner.TryPlan(
                config with
                {
                    ChoosesModelType = false,
                },
                table,
                out _,
                out var errors
            )
        )
            throw DocumentError.ToException("training configuration", errors);

        return new(
            config,
            table,
            await SelectViewsAsync(document, config, table, cancellationToken),
            new()
            {
                Time = config.Time!,
                KnownAt = config.Outcomes?.KnownAt,
                Delay = document.Delay,
                Rule = document.Rule,
                Start = document.Start,
                Period = document.Period,
                Every = document.Every,
                Policy = document.Override(policy),
                SkipsRetraining = !document.Retrain,
            }
        );
    }

    /// <summary>Returns the user's training behind a model's served version, for the latest version of its dataset, and the model's settings.</summary>
    private async Task<(TrainingConfig? Config, RetrainingPolicy? Policy)> FindOwnAsync(
        string model,
        CancellationToken cancellationToken
    )
    {
        var (_, served) = await cycles.FindServedAsync(model, cancellationToken);
        var config = RetrainedTask.Of(served).Config;
        var state = await store.GetStateAsync(model, cancellationToken);
        if (config.Dataset.Name == RetrainingNames.Dataset(model) && state.Config.Length > 0)
            config = StoredConfigs.Get(state.Config);
        else
            config = await FindFirstAsync(served, config, cancellationToken);

        var serving = await grains.GetGrain<IModelServingGrain>(model).GetAsync(cancellationToken);
        return (
            config with
            {
                Dataset = config.Dataset with { Version = null },
            },
            serving.Policy.Retraining
        );
    }

    // An update takes its kind of model from its start version, so only the first training describes the model.
    private async Task<TrainingConfig> FindFirstAsync(
        ModelVersionSnapshot version,
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(version.Id.Name);
        while (
            config.Rows is TrainingRowScope.New
            && version.Lineage.Parent is { } parent
            && parent.Name == version.Id.Name
            && await grain.GetVersionAsync(parent.Version, cancellationToken)
                is { Lineage.Config: not null } earlier
        )
        {
            version = earlier;
            config = TrainedVersion.Of(earlier).RequireConfig();
        }
        return config;
    }

    private async Task<List<SelectedView>> SelectViewsAsync(
        BacktestDocument document,
        TrainingConfig config,
        DatasetManifest table,
        CancellationToken cancellationToken
    )
    {
        List<SelectedView> selected = [];
        foreach (var selection in config.Features)
        {
            var pins = new FeaturePins();
            var unsaved = document.Views.FirstOrDefault(view => view.Name == selection.View);
            var view = unsaved is null
                ? await views.FindAsync(selection, pins, cancellationToken)
                : await views.ResolveAsync($"{unsaved.Name}@0", unsaved.Parse(), cancellationToken);
            if (unsaved is not null)
                pins.Add(LineageNodeIds.Of(view.Table!.Id));
            selected.Add(
                new(view, pins.Things, FeatureViews.Added(selection, view, table, config.Time))
            );
        }

        FeatureColumns.RequireDistinct(
            table.Schema.Concat(selected.SelectMany(view => view.Columns))
        );
        return selected;
    }
}
