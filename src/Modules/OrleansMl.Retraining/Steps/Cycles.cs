using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Models;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;

namespace OrleansMl.Retraining.Steps;

/// <summary>Gives the steps of a cycle their model, and stores what they find.</summary>
internal sealed class Cycles(
    IGrainFactory grains,
    IOutcomeRowStore store,
    IClusterUpgrade? upgrade = null
)
{
    public const string Champion = PromotionPolicy.ChampionAlias;

    /// <exception cref="ConflictException">Continuous training is off.</exception>
    /// <exception cref="InvalidInputException">The champion cannot be updated.</exception>
    /// <exception cref="NotFoundException">The model was deleted.</exception>
    public async Task<Cycle> OpenAsync(string model, CancellationToken cancellationToken)
    {
        var serving = (
            await grains.GetGrain<IModelServingGrain>(model).GetAsync(cancellationToken)
        ).Policy;
        var policy = QualityPolicies.RetrainingOf(serving) ?? throw CreateOffError(model);

        await KeepChampionAsync(model, $"flow/{RetrainingNames.Flow(model)}", cancellationToken);
        var (snapshot, served) = await FindServedAsync(model, cancellationToken);
        return new(
            snapshot,
            serving,
            policy,
            RetrainedTask.Of(served),
            await store.GetStateAsync(model, cancellationToken)
        )
        {
            IsUpgrading = upgrade is not null && await upgrade.IsOpenAsync(cancellationToken),
        };
    }

    /// <summary>Returns the settings of continuous training; null if it is off.</summary>
    public async Task<RetrainingPolicy?> FindPolicyAsync(
        string model,
        CancellationToken cancellationToken
    ) =>
        QualityPolicies.RetrainingOf(
            (await grains.GetGrain<IModelServingGrain>(model).GetAsync(cancellationToken)).Policy
        );

    /// <summary>Makes the served version the champion if there is none, because each new version would otherwise serve before it is judged.</summary>
    public Task KeepChampionAsync(string model, string by, CancellationToken cancellationToken) =>
        grains
            .GetGrain<IModelGrain>(model)
            .KeepChampionAsync(
                "continuous training judges each newer version",
                by,
                cancellationToken
            );

    /// <summary>Returns a model, and the version that serves it by default.</summary>
    /// <exception cref="NotFoundException">There is none.</exception>
    public async Task<(ModelSnapshot Model, ModelVersionSnapshot Served)> FindServedAsync(
        string model,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(model);
        var snapshot = await grain.GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Model '{model}' was not found.");
        var id = VersionReferences.Resolve(snapshot, "");
        return (
            snapshot,
            await grain.GetVersionAsync(id.Version, cancellationToken)
                ?? throw new NotFoundException($"Model version {id} was not found.")
        );
    }

    public async Task<Cycle> ChangeAsync(
        Cycle cycle,
        Func<RetrainingState, RetrainingState> change,
        CancellationToken cancellationToken
    ) =>
        cycle with
        {
            State = await store.ChangeStateAsync(cycle.Model, change, cancellationToken),
        };

    /// <summary>Changes the state, and publishes its alerts.</summary>
    public async Task ChangeAlertsAsync(
        string model,
        Func<RetrainingState, RetrainingState> change,
        CancellationToken cancellationToken
    ) =>
        await PublishAlertsAsync(
            model,
            await store.ChangeStateAsync(model, change, cancellationToken),
            cancellationToken
        );

    /// <summary>Makes the state's alerts the model's active ones.</summary>
    public Task PublishAlertsAsync(
        string model,
        RetrainingState state,
        CancellationToken cancellationToken
    ) =>
        grains
            .GetGrain<IModelWatchGrain>(model)
            .SetRetrainingAlertsAsync(
                new[]
                {
                    state.HeldAlert,
                    state.StalledAlert,
                    state.Progress.FailureAlert,
                    state.Race.Alert,
                    state.Collecting.SilenceAlert,
                    state.Collecting.FailureAlert,
                    state.Collecting.AmbiguityAlert,
                }
                    .OfType<AlertSnapshot>()
                    .ToArray(),
                cancellationToken
            );

    public static ConflictException CreateOffError(string model) =>
        new(
            $"Continuous training is off for model '{model}'. Turn it on with 'oml model retrain {model} --continuous'."
        );
}
