using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Core.Races;
using OrleansMl.Retraining.Rows;
using OrleansMl.Retraining.Rules;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Flows;

namespace OrleansMl.Retraining.Steps;

/// <summary>Creates the version that the flow then promotes, as <see cref="UpdateRules"/> and <see cref="CandidateRules"/> decide.</summary>
internal sealed class UpdateStep(
    Cycles cycles,
    IGrainFactory grains,
    OutcomeDatasets datasets,
    CycleTrainings trainings,
    RaceScoring race,
    RuleChallenges challenges,
    RuleRegistrar registrar,
    ComparedVersions versions,
    TimeProvider time,
    IClusterUpgrade? upgrade = null
) : CycleStep<CycleStepDocument>(cycles, time)
{
    /// <summary>Ends the run of a version that an update starts from, and that is never judged.</summary>
    public const string BasisSuffix = "-basis";

    private const string ConstantSuffix = "-constant";
    private const string CopySuffix = "-copy";
    private const string RuleSuffix = "-rule";

    public override string Name => RetrainingFlow.Update;

    public override StepData Data => StepData.Learned;

    public override IReadOnlyList<string> ResultFields => TrainedFields;

    public override async Task CancelAsync(string id)
    {
        foreach (var run in new[] { id + BasisSuffix, id, id + ConstantSuffix })
            await trainings.CancelAsync(run);
    }

    protected override async Task<StepResult> RunAsync(
        StepCall call,
        Cycle cycle,
        CycleStepDocument document,
        CancellationToken stop
    )
    {
        if (!cycle.State.Schema.HasLabelOf(cycle.Champion))
            return NotTrained(
                $"Nothing is trained, because {cycle.Champion.Version.Id} became the champion with another label."
            );

        var isResumed = await trainings.ExistsAsync(call.Id, stop);
        if (!isResumed)
            cycle = await ChangeAsync(
                cycle,
                state => UpdateRules.Review(cycle with { State = state }, Time.GetUtcNow()),
                stop
            );

        if (cycle.Champion.IsRule)
        {
            var (winner, note) = await challenges.RunAsync(call, cycle, stop);
            return winner is null
                ? NotTrained(note)
                : HandOver(cycle, winner, note) with
                {
                    By = $"run/{winner.Run}",
                };
        }

        if (await ReadRulesAsync(call, cycle, stop) is not { } rules)
            return NotTrained("There are no outcomes to learn yet.");
        if (!isResumed)
        {
            if (rules.FindObstacle() is { } obstacle)
                return NotTrained(obstacle);
            await Cycles.ChangeAsync(cycle, UpdateRules.Begin, stop);
        }

        var trained = await trainings.TrainAsync(
            call,
            call.Id,
            () => WriteConfigAsync(call, rules, stop),
            stop
        );
        cycle = await Cycles.ChangeAsync(cycle, state => rules.Conclude(state, trained), stop);

        var (_, served) = await Cycles.FindServedAsync(cycle.Model, stop);
        return served.Id.Version == cycle.State.Progress.Champion
            ? await JudgeAsync(call, rules, trained, stop)
            : Superseded(trained.Version, served.Id.Version);
    }

    private static StepResult HandOver(Cycle cycle, CycleVersion version, string? note) =>
        Trained(
            new(cycle.Model, version.Version),
            version.Run,
            new(cycle.Dataset, version.Dataset),
            [note]
        );

    private async Task<Cycle> ChangeAsync(
        Cycle cycle,
        Func<RetrainingState, RetrainingState> change,
        CancellationToken stop
    )
    {
        cycle = await Cycles.ChangeAsync(cycle, change, stop);
        await Cycles.PublishAlertsAsync(cycle.Model, cycle.State, stop);
        return cycle;
    }

    private async Task<UpdateRules?> ReadRulesAsync(
        StepCall call,
        Cycle cycle,
        CancellationToken stop
    )
    {
        if (await datasets.FindAsync(cycle.Dataset, version: null, stop) is not { } rows)
            return cycle.Champion.Version.Lineage.Dataset is null
                ? null
                : throw new InvalidInputException(
                    $"The dataset '{cycle.Dataset}' was not found. Run the step '{RetrainingFlow.Collect}' first."
                );

        var open = cycle.State.OpenVersion is { } version
            ? await datasets.FindAsync(cycle.OpenDataset, version, stop)
            : null;

        // An erasure may have come since the rows were collected.
        if (
            cycle.State.Race.AgainstFirst.Rows > 0
            && await race.FindFirstAsync(cycle, stop) is null
        )
            cycle = await Cycles.ChangeAsync(
                cycle,
                state => state with { Race = state.Race with { AgainstFirst = new() } },
                stop
            );

        var traffic = await grains.GetGrain<IModelTrafficGrain>(cycle.Model).GetAsync(stop);
        return new(cycle, rows, open)
        {
            IsRequested = call.IsManual,
            HasCanary =
                traffic.Canary is { Phase: not (CanaryPhase.Promoted or CanaryPhase.RolledBack) },
            MayReplace = upgrade is null || !await upgrade.IsOpenAsync(stop),
            HasErasedRows = await datasets.HasErasedRowsAsync(cycle.Champion.Version, stop),
        };
    }

    private async Task<string> WriteConfigAsync(
        StepCall call,
        UpdateRules rules,
        CancellationToken stop
    )
    {
        var start = rules.Continues
            ? rules.Cycle.Champion.Version
            : await PrepareBasisAsync(call, rules, stop);

        // A basis may have chosen other inputs than the champion.
        return start is not null
            ? CycleConfigs.OfUpdate(RetrainedTask.Of(start), rules.Rows, start.Id, rules.Open)
            : await trainings.WriteTrainingAsync(rules.Cycle, rules.Rows, stop);
    }

    /// <summary>Returns a version that was trained from scratch, and has yet to learn the last rows or the open ones; null if there can be none.</summary>
    private async Task<ModelVersionSnapshot?> PrepareBasisAsync(
        StepCall call,
        UpdateRules rules,
        CancellationToken stop
    )
    {
        var cycle = rules.Cycle;
        if (
            cycle.State.Progress.Basis is { } known
            && await grains.GetGrain<IModelGrain>(cycle.Model).GetVersionAsync(known, stop)
                is { } basis
            && rules.CanReuse(basis, await datasets.HasErasedRowsAsync(basis, stop))
        )
            return basis;

        if (
            rules.FindBasisRows() is not { } version
            || await datasets.FindAsync(cycle.Dataset, version, stop) is not { } rows
        )
            return null;

        var trained = await trainings.TrainAsync(
            call,
            call.Id + BasisSuffix,
            () => trainings.WriteTrainingAsync(cycle, rows, stop),
            stop
        );
        await Cycles.ChangeAsync(cycle, state => UpdateRules.RecordBasis(state, trained), stop);
        return await grains
            .GetGrain<IModelGrain>(cycle.Model)
            .GetVersionAsync(trained.Version, stop);
    }

    private async Task<StepResult> JudgeAsync(
        StepCall call,
        UpdateRules rules,
        CycleVersion trained,
        CancellationToken stop
    )
    {
        var cycle = rules.Cycle;
        var candidate = new CandidateRules(rules, new(cycle.Model, trained.Version));
        var verdict = candidate.FindComparison() is { } comparison
            ? candidate.Judge(await versions.CompareAllAsync(comparison, stop))
            : new();
        if (verdict.Obstacle is { } obstacle)
            return NotTrained(obstacle);
        if (verdict.Replacement is not { } kind)
            return HandOver(cycle, trained, rules.Note) with { By = $"run/{call.Id}" };

        var replacement = trained;
        try
        {
            if (kind is not ReplacementKind.Training)
                replacement = await PrepareFallbackAsync(call, rules, candidate, kind, stop);
        }
        catch (InvalidInputException) when (kind is ReplacementKind.Constant)
        {
            // Trees do not accept every input and loss of a network. The training is then the best that there is.
            kind = ReplacementKind.Training;
        }

        cycle = await ChangeAsync(
            cycle,
            state => candidate.Replace(state, kind, replacement, Time.GetUtcNow()),
            stop
        );
        return HandOver(cycle, replacement, cycle.State.Race.Alert?.Message) with
        {
            By = $"run/{call.Id}",
        };
    }

    private async Task<CycleVersion> PrepareFallbackAsync(
        StepCall call,
        UpdateRules rules,
        CandidateRules candidate,
        ReplacementKind kind,
        CancellationToken stop
    )
    {
        var cycle = rules.Cycle;
        if (kind is ReplacementKind.Rule)
            return candidate.FindFallback(kind)
                ?? await registrar.CreateFallbackAsync(
                    call.Id + RuleSuffix,
                    cycle,
                    rules.Rows,
                    call.By,
                    stop
                );
        if (kind is ReplacementKind.FirstVersion)
        {
            // The step then starts again, without this rival.
            var first = await race.FindFirstAsync(cycle, stop)
                ?? throw new ConflictException(
                    $"The first version of '{cycle.Model}' was deleted, or an erasure has affected it."
                );
            return candidate.FindFallback(kind)
                ?? await trainings.CopyAsync(call, call.Id + CopySuffix, first, rules.Rows, stop);
        }

        return
            candidate.FindFallback(kind) is { } earlier
            && await grains
                .GetGrain<IModelGrain>(cycle.Model)
                .GetVersionAsync(earlier.Version, stop)
                is { } constant
            && !await datasets.HasErasedRowsAsync(constant, stop)
            ? earlier
            : await trainings.TrainAsync(
                call,
                call.Id + ConstantSuffix,
                () => Task.FromResult(CycleConfigs.OfConstant(cycle.Champion, rules.Rows)),
                stop
            );
    }
}
