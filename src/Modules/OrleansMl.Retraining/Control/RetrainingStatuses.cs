using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Races;
using OrleansMl.Retraining.Rows;
using OrleansMl.Retraining.Steps;
using OrleansMl.Retraining.Triggers;
using static System.FormattableString;

namespace OrleansMl.Retraining.Control;

/// <summary>Describes a model's continuous training. What a cycle did is read from its flow's run, so it also holds for an edited flow.</summary>
internal sealed class RetrainingStatuses(
    IGrainFactory grains,
    IOutcomeRowStore store,
    OutcomeDatasets datasets,
    CycleTriggers triggers,
    TopicCycles topics
)
{
    /// <param name="run">The run that the request started; null for the latest.</param>
    /// <exception cref="NotFoundException">No such model.</exception>
    public async Task<RetrainingStatus> GetAsync(
        string model,
        string? run,
        CancellationToken cancellationToken
    )
    {
        var snapshot = await grains.GetGrain<IModelGrain>(model).GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Model '{model}' was not found.");
        var serving = (
            await grains.GetGrain<IModelServingGrain>(model).GetAsync(cancellationToken)
        ).Policy;
        var status = new RetrainingStatus
        {
            Model = model,
            Summary = "Continuous training is off.",
            Flow = RetrainingNames.Flow(model),
            Dataset = RetrainingNames.Dataset(model),
            HeldDataset = RetrainingNames.HeldDataset(model),
            Champion = snapshot.Aliases.TryGetValue(Cycles.Champion, out var champion)
                ? champion
                : null,
        };
        var flow = await grains.GetGrain<IFlowGrain>(status.Flow).GetAsync(cancellationToken);
        if (RetrainingFlow.LearnsEvents(flow))
            return await DescribeTopicAsync(
                status with
                {
                    Run = run ?? flow!.Run,
                },
                flow!,
                cancellationToken
            );
        if (serving.Retraining is not { } policy)
            return RetrainingFlow.HasStep(flow, RetrainingFlow.LearnEvents)
                ? status with
                {
                    Run = flow!.Run,
                }
                : status;

        var state = await store.GetStateAsync(model, cancellationToken);
        status = status with
        {
            Run = run ?? flow?.Run,
            Rows = OutcomeColumns.CountOutcomes(
                await datasets.FindAsync(status.Dataset, version: null, cancellationToken)
            ),
            HeldRows = OutcomeColumns.CountOutcomes(
                await datasets.FindAsync(status.HeldDataset, version: null, cancellationToken)
            ),
            UnknownOutcomes = state.UnknownOutcomes,
            AmbiguousOutcomes = state.AmbiguousOutcomes,
            MismatchedOutcomes = state.MismatchedOutcomes,
        };
        if (policy.IsStopped)
            return status;

        var race = await FindRaceAsync(snapshot, serving, state, cancellationToken);
        status = status with
        {
            Policy = policy,
            LeadOverConstant = race?.State.AgainstConstant.FindLead(race.Loss),
            LeadOverFirstVersion = race?.State.AgainstFirst.FindLead(race.Loss),
            LeadOverRule = policy.HasRule ? race?.State.Rule.Scores.FindLead(race.Task) : null,
            RuleOutcomes = policy.HasRule ? state.Race.Rule.Known.Counts : null,
            PendingOutcomes = await triggers.CountAsync(
                model,
                policy,
                state,
                IOutcomeRowStore.MaxCounted,
                cancellationToken
            ),
            WaitingOutcomes = await triggers.CountWaitingAsync(
                model,
                policy,
                state,
                cancellationToken
            ),
            HorizonSeconds = state.Delays?.MatureAge?.TotalSeconds,
            OpenDataset = state.OpenVersion is { } open
                ? Invariant($"{RetrainingNames.OpenDataset(model)}@{open}")
                : null,
            Calibration = state.Calibration.Find(policy),
            IsRunning = await IsRunningAsync(flow, cancellationToken),
        };
        var last = await DescribeLastAsync(flow, cancellationToken) ?? "";
        string?[] sentences =
        [
            last,
            DescribeHeld(status, state, last),
            state.Collecting.SilenceAlert?.Message,
            state.MismatchedOutcomes > 0
                ? $"{Plurals.Count(state.MismatchedOutcomes, "report")} named another label than the predicted one."
                : null,
            race?.Describe(),
            policy.HasRule ? race?.State.Rule.Describe(race.Task) : null,
            DescribeProposal(snapshot, last),
            state.Delays?.Describe(),
            DescribeWaiting(status),
            DescribeNext(status, state, flow),
        ];
        return status with { Summary = Join(sentences) };
    }

    private static string Join(IEnumerable<string?> sentences) =>
        string.Join(' ', sentences.OfType<string>()).ReplaceLineEndings(" ").Trim();

    private async Task<Race?> FindRaceAsync(
        ModelSnapshot model,
        ServingPolicy serving,
        RetrainingState state,
        CancellationToken cancellationToken
    ) =>
        model.Aliases.TryGetValue(Cycles.Champion, out var number)
        && await grains.GetGrain<IModelGrain>(model.Name).GetVersionAsync(number, cancellationToken)
            is { } champion
        && RetrainedTask.CanUpdate(champion)
            ? new(new(model, serving, serving.Retraining!, RetrainedTask.Of(champion), state))
            : null;

    private async Task<bool> IsRunningAsync(
        FlowSnapshot? flow,
        CancellationToken cancellationToken
    ) =>
        flow?.Pending is not null
        || (
            flow?.Run is { } id
            && await grains.GetGrain<IWorkGrain>(id).GetAsync(cancellationToken)
                is { EndedAt: null }
        );

    private async Task<RetrainingStatus> DescribeTopicAsync(
        RetrainingStatus status,
        FlowSnapshot flow,
        CancellationToken cancellationToken
    )
    {
        status = status with
        {
            Policy = new(),
            IsRunning = await IsRunningAsync(flow, cancellationToken),
        };
        TopicCycle cycle;
        try
        {
            cycle = await topics.OpenAsync(status.Model, cancellationToken);
        }
        catch (Exception error) when (error is InvalidInputException or NotFoundException)
        {
            return status with { Summary = $"No cycle can run. {error.Message}" };
        }

        var topic = cycle.Champion.Topic;
        var last = await DescribeLastAsync(flow, cancellationToken) ?? "";
        var unusable = (await topics.FindViewAsync(cycle.Champion, cancellationToken))
            ?.Published
            ?.Notes
            ?? [];
        var schedule = flow.Next is [var time, ..]
            ? Invariant($", at {time.UtcDateTime:yyyy-MM-dd HH:mm} UTC")
            : "";
        var next =
            status.IsRunning ? "A cycle is running."
            : cycle.Obstacle is { } obstacle
                ? (last.Contains(obstacle, StringComparison.Ordinal) ? null : obstacle)
            : await topics.IsDueAsync(cycle, cancellationToken)
                ? $"The next cycle will update the model{schedule}."
            : $"Waiting for events in the topic '{topic}'.";
        return status with
        {
            Topic = topic,
            Dataset = cycle.Rows.Id.Name,
            Rows = cycle.Rows.Rows,
            Summary = Join([
                last,
                cycle.HasErasedRows ? "The champion has learned rows that were erased." : null,
                .. unusable.Select(note => $"View '{cycle.Champion.View}': {note.Text}"),
                DescribeProposal(cycle.Snapshot, last),
                next,
            ]),
        };
    }

    // A cycle with nothing to do must not hide what an earlier one has left open.
    private static string? DescribeHeld(RetrainingStatus status, RetrainingState state, string last)
    {
        var incident =
            state.HeldAlert is { } alert
            && !last.Contains(HeldRows.Finding, StringComparison.Ordinal)
                ? $"An earlier cycle held back {Plurals.Count((long)alert.Value, "row")} ({AlertText.DescribeCause(alert)})."
                : null;

        // The alert ends with its incident, but the rows stay held.
        return status.HeldRows > 0
            ? Join([
                incident,
                $"{Plurals.Count(status.HeldRows, "row is", "rows are")} held in the dataset '{status.HeldDataset}'.",
            ])
            : incident;
    }

    private static string? DescribeWaiting(RetrainingStatus status) =>
        status.WaitingOutcomes > 0
            ? $"{Plurals.Count(status.WaitingOutcomes, "outcome waits", "outcomes wait")} for the other outcomes of the same period."
            : null;

    private static string? DescribeProposal(ModelSnapshot model, string last) =>
        model.Proposals is [{ Version: var version }, ..]
        && version > model.Aliases.GetValueOrDefault(Cycles.Champion)
        && model.StageOf(version) is VersionStage.Candidate
        && !last.Contains("approval", StringComparison.Ordinal)
            ? Invariant($"Version {version} awaits approval.")
            : null;

    private static string DescribeNext(
        RetrainingStatus status,
        RetrainingState state,
        FlowSnapshot? flow
    )
    {
        if (flow is null)
            return $"No cycle starts, because the flow '{status.Flow}' was deleted.";
        if (status.IsRunning)
            return "A cycle is running.";
        if (flow.IsPaused)
            return $"No cycle starts automatically, because the flow '{status.Flow}' is paused.";
        if (state.Collecting.RetryAt is { } retry)
            return Invariant(
                $"The cycle is repeated at {retry.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC."
            );

        var policy = status.Policy!;
        var age = policy.DefaultOutcome is null
            ? ""
            : $" of predictions older than {DurationText.Format(QualityPolicies.WaitOf(policy))}";
        var schedule =
            status.PendingOutcomes > 0 && flow.Next is [var next, ..]
                ? Invariant($", or until {next.UtcDateTime:yyyy-MM-dd HH:mm} UTC")
                : "";
        return Invariant(
            $"Waiting for outcomes{age}: {status.PendingOutcomes:N0} of {state.CountNeeded(policy):N0}{schedule}."
        );
    }

    private static string? Describe(FlowStep step)
    {
        if (step.Phase is FlowStepPhase.Failed or FlowStepPhase.Refused)
            return $"The step '{step.Name}' failed: {step.Reason?.TrimEnd('.')}.";
        if (
            step
            is not {
                Phase: FlowStepPhase.Succeeded,
                Result: { ValueKind: JsonValueKind.Object } result
            }
        )
            return null;
        if (
            !result.TryGetProperty("isPromoted", out var isPromoted)
            || !result.TryGetProperty("model", out var version)
        )
            return step.Reason;

        return isPromoted.GetBoolean()
            ? $"Promoted {version}."
            : $"Did not promote {version}: {step.Reason?.TrimEnd('.')}.";
    }

    private static bool IsVerdict(FlowStep step) =>
        step.Phase is FlowStepPhase.Failed or FlowStepPhase.Refused
        || (
            step.Result is { ValueKind: JsonValueKind.Object } result
            && result.TryGetProperty("isPromoted", out _)
        );

    private static string Describe(IEnumerable<FlowStep> steps) =>
        string.Join(' ', steps.Select(Describe).OfType<string>().Distinct());

    private async Task<string?> DescribeLastAsync(
        FlowSnapshot? flow,
        CancellationToken cancellationToken
    )
    {
        var ended = (flow?.Firings ?? [])
            .Where(firing => firing.Succeeded is not null)
            .Select(firing => firing.Job);
        if (await FindRunAsync(ended.FirstOrDefault(), cancellationToken) is not var (at, steps))
            return null;

        var last = Invariant(
            $"Last cycle ({at.UtcDateTime:yyyy-MM-dd HH:mm} UTC): {Describe(steps)}"
        );
        // A requested cycle finds nothing to do if the outcomes have just started another one.
        return
            !steps.Any(IsVerdict)
            && await FindRunAsync(ended.ElementAtOrDefault(1), cancellationToken) is var (_, before)
            && before.Any(IsVerdict)
            ? $"{last} The cycle before: {Describe(before.Where(IsVerdict))}"
            : last;
    }

    private async Task<(DateTimeOffset At, IReadOnlyList<FlowStep> Steps)?> FindRunAsync(
        string? id,
        CancellationToken cancellationToken
    ) =>
        id is not null
        && await grains.GetGrain<IWorkGrain>(id).GetAsync(cancellationToken) is { } task
        && (task.Result ?? task.Checkpoint) is { } json
            ? (
                task.SubmittedAt,
                JsonSerializer.Deserialize<FlowRun>(json, ContractsJson.Options)!.Steps
            )
            : null;
}
