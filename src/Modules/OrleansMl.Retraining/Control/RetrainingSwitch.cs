using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Rows;
using OrleansMl.Retraining.Rules;
using OrleansMl.Retraining.Steps;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Retraining.Control;

/// <summary>Turns a model's continuous training on and off, and starts its cycles.</summary>
internal sealed class RetrainingSwitch(
    IGrainFactory grains,
    Cycles cycles,
    TopicCycles topics,
    IOutcomeRowStore store,
    FirstRows firstRows,
    DeclaredRows declared,
    TablePredictions cases,
    TimeProvider time,
    IClusterUpgrade? upgrade = null
)
{
    /// <inheritdoc cref="IModelRetrainingGrain.StartAsync"/>
    /// <returns>The first cycle's run; null if nothing has changed.</returns>
    public async Task<string?> StartAsync(
        string model,
        RetrainingPolicy policy,
        string by,
        CancellationToken cancellationToken
    )
    {
        var (_, served) = await cycles.FindServedAsync(model, cancellationToken);
        if (TopicTask.AppliesTo(served))
            return await StartOnTopicAsync(TopicTask.Of(served), policy, by, cancellationToken);

        RequireNone(RetrainingPolicyChecks.Problems(policy));
        var task = RetrainedTask.Of(served);
        RequireNone(RetrainingPolicyChecks.Problems(policy, task));

        var training = await declared.FindTrainingAsync(
            task,
            await store.GetStateAsync(model, cancellationToken),
            cancellationToken
        );
        var trained = training.Version.Lineage.Dataset is null
            ? null
            : await firstRows.FindAsync(training.Version, cancellationToken);
        await RequireFreeNamesAsync(model, cancellationToken);
        await cycles.KeepChampionAsync(model, by, cancellationToken);
        var state = await store.ChangeStateAsync(
            model,
            state => state with { CreatedAt = state.CreatedAt ?? time.GetUtcNow() },
            cancellationToken
        );

        // The flow comes first, so that a failure in between leaves no stored inputs that nothing collects.
        var flow = FlowOf(model);
        var existing = await flow.GetAsync(cancellationToken)
            ?? await flow.SetAsync(RetrainingFlow.Write(model), by, expected: 0, cancellationToken);
        var next = policy with
        {
            Keep = [.. policy.Keep.Union(task.Weights)],
            CandidateInputs = policy.CandidateInputs is { } candidates
                ? await WithoutDroppedAsync(candidates, training, state, cancellationToken)
                : null,
            IsStopped = false,
        };

        // A silo of the previous release would reject the requests that have these columns.
        if (upgrade is not null && await upgrade.IsOpenAsync(cancellationToken))
            next = next with { HasRule = false, CandidateInputs = null, Classes = null };

        var before = await ChangePolicyAsync(model, _ => next, by, cancellationToken);
        if (before is not { IsStopped: false } && existing.IsPaused)
            await flow.PauseAsync(paused: false, cancellationToken);

        var hasCases =
            trained is not null
            && await cases.RequestAsync(training, trained, next.Key, cancellationToken);
        var isCurrent =
            !hasCases
            && AreEqual(before, next)
            && (
                trained is null
                    ? state.Schema.Version == served.Id.Version
                    : trained.Id == state.Source
                        || trained.Id.Name == RetrainingNames.Dataset(model)
            );
        return isCurrent
            ? null
            : await FireAsync(model, Guid.NewGuid().ToString("N"), cancellationToken);
    }

    /// <inheritdoc cref="IModelRetrainingGrain.StopAsync"/>
    public async Task StopAsync(string model, string by, CancellationToken cancellationToken)
    {
        var flow = await FlowOf(model).GetAsync(cancellationToken);
        if (RetrainingFlow.HasStep(flow, RetrainingFlow.LearnEvents))
            await FlowOf(model).PauseAsync(paused: true, cancellationToken);
        if (await cycles.FindPolicyAsync(model, cancellationToken) is null)
            return;

        if (flow is not null)
            await FlowOf(model).PauseAsync(paused: true, cancellationToken);
        var state = await store.ChangeStateAsync(
            model,
            state =>
                FailedUpdates.Clear(state) with
                {
                    HeldAlert = null,
                    StalledAlert = null,
                    Race = state.Race with { Alert = null },
                    Collecting = FailedCollections.Clear(state.Collecting) with
                    {
                        SilenceAlert = null,
                    },
                },
            cancellationToken
        );
        await cycles.PublishAlertsAsync(model, state, cancellationToken);
        await ChangePolicyAsync(
            model,
            current => current! with { IsStopped = true },
            by,
            cancellationToken
        );
    }

    /// <inheritdoc cref="IModelRetrainingGrain.RunAsync"/>
    public async Task<string?> RunAsync(
        string model,
        RetrainingRequest request,
        CancellationToken cancellationToken
    )
    {
        var command = request.CommandId ?? Guid.NewGuid().ToString("N");
        var flow = await FlowOf(model).GetAsync(cancellationToken);
        if (RetrainingFlow.LearnsEvents(flow))
        {
            if (request.Accept)
            {
                await AcceptRollbackAsync(model, command, cancellationToken);
                await ResumePromotionsAsync(model, command, cancellationToken);
            }

            return await FireAsync(model, command, cancellationToken);
        }

        if (await cycles.FindPolicyAsync(model, cancellationToken) is null)
            throw Cycles.CreateOffError(model);
        if (flow is null)
            throw new ConflictException(
                $"The flow '{RetrainingNames.Flow(model)}' was deleted. Create it again with 'oml model retrain {model} --continuous'."
            );

        if (request.Accept)
        {
            await store.ChangeStateAsync(model, Accept, cancellationToken);
            await ResumePromotionsAsync(model, command, cancellationToken);
        }
        return await FireAsync(model, command, cancellationToken);

        RetrainingState Accept(RetrainingState state) =>
            state switch
            {
                _ when state.AcceptedBy == command => state,
                { Incidents.Count: 0 } => throw new ConflictException(
                    $"Model '{model}' has no held rows to accept."
                ),
                _ => state with { Accepts = true, AcceptedBy = command },
            };
    }

    // An application lists all its properties, including those that its dataset drops as personal data.
    private async Task<string[]> WithoutDroppedAsync(
        IReadOnlyList<string> columns,
        RetrainedTask training,
        RetrainingState state,
        CancellationToken cancellationToken
    )
    {
        var name = training.Config.Dataset.Name;
        if (name == RetrainingNames.Dataset(training.Version.Id.Name) && state.Config is not "")
            name = StoredConfigs.Get(state.Config).Dataset.Name;

        var dataset = await grains.GetGrain<IDatasetGrain>(name).GetAsync(cancellationToken);
        return
        [
            .. columns.Where(column =>
                dataset?.PersonalColumns?.GetValueOrDefault(column) is not PersonalDataAction.Drop
            ),
        ];
    }

    private static void RequireNone(IEnumerable<string> problems)
    {
        if (problems.ToList() is [_, ..] found)
            throw new InvalidInputException(string.Join(' ', found));
    }

    private async Task<string?> StartOnTopicAsync(
        TopicTask task,
        RetrainingPolicy policy,
        string by,
        CancellationToken cancellationToken
    )
    {
        var model = task.Version.Id.Name;
        RequireNone(RetrainingPolicyChecks.Problems(policy, task));
        var existing = await FindOwnFlowAsync(model, RetrainingFlow.LearnEvents, cancellationToken);
        if (existing is { IsPaused: false })
            return null;

        await cycles.KeepChampionAsync(model, by, cancellationToken);
        await (
            existing is null
                ? FlowOf(model)
                    .SetAsync(
                        RetrainingFlow.WriteForTopic(model),
                        by,
                        expected: 0,
                        cancellationToken
                    )
                : FlowOf(model).PauseAsync(paused: false, cancellationToken)
        );
        return await FireAsync(model, Guid.NewGuid().ToString("N"), cancellationToken);
    }

    private async Task AcceptRollbackAsync(
        string model,
        string command,
        CancellationToken cancellationToken
    )
    {
        var cycle = await topics.OpenAsync(model, cancellationToken);
        if (cycle.State.AcceptedBy == command)
            return;

        var version = cycle.RolledBack
            ?? throw new ConflictException(
                $"Model '{model}' has no rollback whose events could be accepted."
            );
        await store.ChangeStateAsync(
            model,
            state =>
                state with
                {
                    ReviewedThrough = version,
                    AcceptedBy = command,
                    Progress = new(),
                },
            cancellationToken
        );
    }

    // Whoever accepts the rows of a version that was rolled back wants them to be served.
    private async Task ResumePromotionsAsync(
        string model,
        string command,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(model);
        if (
            await grain.GetAsync(cancellationToken) is not { } snapshot
            || new ServingGate(snapshot).FindSuspension(Cycles.Champion) is null
        )
            return;

        var champion = snapshot.Aliases[Cycles.Champion];
        await grain.MoveAliasAsync(
            new()
            {
                CommandId = $"accept/{Derivations.HashOf(command)[..32]}",
                Alias = Cycles.Champion,
                Version = champion,
                Expected = champion,
                Resume = true,
            },
            cancellationToken
        );
    }

    private static bool AreEqual(RetrainingPolicy? one, RetrainingPolicy other) =>
        one is not null
        && JsonSerializer.Serialize(one, ContractsJson.Options)
            == JsonSerializer.Serialize(other, ContractsJson.Options);

    private IFlowGrain FlowOf(string model) =>
        grains.GetGrain<IFlowGrain>(RetrainingNames.Flow(model));

    // A run that is already waiting starts later, so it too collects every outcome that has been acknowledged.
    private async Task<string?> FireAsync(
        string model,
        string command,
        CancellationToken cancellationToken
    )
    {
        var firing = await FlowOf(model).RunAsync(command, ask: null, cancellationToken);
        if (firing.Outcome is FiringOutcome.Failed)
            throw new ConflictException(
                $"The cycle of model '{model}' could not be started: {firing.Error}"
            );
        if (firing.Outcome is not FiringOutcome.Overlapped)
            return firing.Job;

        var flow = await FlowOf(model).GetAsync(cancellationToken);
        return flow?.Pending?.Job ?? flow?.Run;
    }

    /// <summary>Returns the settings before the change.</summary>
    private async Task<RetrainingPolicy?> ChangePolicyAsync(
        string model,
        Func<RetrainingPolicy?, RetrainingPolicy> change,
        string by,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelServingGrain>(model);
        var current = await grain.GetAsync(cancellationToken);
        var next = change(current.Policy.Retraining);
        if (AreEqual(current.Policy.Retraining, next))
            return current.Policy.Retraining;

        RequestContext.Set(RetrainingNames.CheckedHeader, true);
        await grain.SetAsync(
            new()
            {
                CommandId = Guid.NewGuid().ToString("N"),
                Policy = current.Policy with { Retraining = next },
                Expected = current.Revision,
                By = by,
            },
            cancellationToken
        );
        return current.Policy.Retraining;
    }

    private async Task RequireFreeNamesAsync(string model, CancellationToken cancellationToken)
    {
        // Outcomes from before this model's first cycle are those of an earlier model with its name.
        var isFirst = (await store.GetStateAsync(model, cancellationToken)).CreatedAt is null;
        foreach (var name in RetrainingNames.Datasets(model))
        {
            if (
                await grains.GetGrain<IDatasetGrain>(name).GetAsync(cancellationToken)
                    is { Versions.Count: > 0 } dataset
                && (isFirst || dataset.Latest?.Source != OutcomeSource.Of(model))
            )
                throw new ConflictException(
                    $"Continuous training of model '{model}' writes the dataset '{name}', which contains other data. Delete that dataset, or choose another model name."
                );
        }

        await FindOwnFlowAsync(model, RetrainingFlow.Collect, cancellationToken);
    }

    /// <exception cref="ConflictException">The flow lacks the step, so it has another purpose.</exception>
    private async Task<FlowSnapshot?> FindOwnFlowAsync(
        string model,
        string step,
        CancellationToken cancellationToken
    )
    {
        var flow = await FlowOf(model).GetAsync(cancellationToken);
        return flow is null || RetrainingFlow.HasStep(flow, step)
            ? flow
            : throw new ConflictException(
                $"Continuous training of model '{model}' runs as the flow '{flow.Name}', but a flow of that name exists and has no step '{step}'. Delete or rename it."
            );
    }
}
