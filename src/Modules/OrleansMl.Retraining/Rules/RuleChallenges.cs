using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Core.Rules;
using OrleansMl.Retraining.Rows;
using OrleansMl.Retraining.Steps;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Flows;

namespace OrleansMl.Retraining.Rules;

/// <summary>The update of a cycle while an application's rule serves: it trains a challenger, and scores it for <see cref="TakeoverRules"/>.</summary>
internal sealed class RuleChallenges(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    Cycles cycles,
    OutcomeDatasets datasets,
    CycleTrainings trainings,
    RowScoring scoring,
    FirstCalibration calibration,
    TimeProvider time
)
{
    /// <returns>The version that takes over, or null; and why.</returns>
    public async Task<(CycleVersion? Winner, string Note)> RunAsync(
        StepCall call,
        Cycle cycle,
        CancellationToken stop
    )
    {
        var rows = await datasets.FindAsync(cycle.Dataset, version: null, stop);
        var rules = new TakeoverRules(cycle, rows) { IsRequested = call.IsManual };
        CycleVersion challenger;
        if (await FindAsync(cycle, rules.Given, stop) is { } given)
            challenger = new(
                given.Version.Id.Version,
                cycle.State.SourceCopy,
                $"{given.Version.Lineage.Run}"
            );
        else if (
            !await trainings.ExistsAsync(call.Id, stop) && rules.FindObstacle() is { } obstacle
        )
            return (FindWaiting(cycle), obstacle);
        else
        {
            challenger = await trainings.TrainAsync(
                call,
                call.Id,
                () => trainings.WriteTrainingAsync(cycle, rows!, stop),
                stop
            );
            await cycles.ChangeAsync(cycle, state => UpdateRules.Record(state, challenger), stop);
        }

        var task = await FindAsync(cycle, challenger.Version, stop)
            ?? throw new ConflictException(
                $"Version {challenger.Version} of '{cycle.Model}' was deleted."
            );
        var heldOut = await ScoreHeldOutAsync(task, stop);
        var later = await ScoreLaterAsync(cycle, rules.Previous, rows, stop);
        var note = "";
        cycle = await cycles.ChangeAsync(
            cycle,
            state =>
            {
                (state, note) = rules.Judge(state, challenger, heldOut, later);
                return state;
            },
            stop
        );
        if (!TakeoverRules.TakesOver(cycle.State, challenger))
            return (null, note);

        // The rule's errors say nothing about the model's.
        if (cycle.Policy is not { Interval: null, Calibrate: false })
        {
            var first = new CalibrationState().Add(
                cycle.Policy,
                await calibration.ScoreAsync(cycle with { Champion = task }, rows!, stop),
                time.GetUtcNow()
            );
            await cycles.ChangeAsync(cycle, state => state with { Calibration = first }, stop);
        }

        return (challenger, note);
    }

    // A crash or a canary release may have come between a takeover's verdict and its promotion.
    private static CycleVersion? FindWaiting(Cycle cycle) =>
        cycle.State.Rule.Challenger is { } last
        && TakeoverRules.TakesOver(cycle.State, last)
        && cycle.Snapshot.IsServable(last.Version)
        && cycle.Moves.All(move => move.To != last.Version)
            ? last
            : null;

    private async Task<RetrainedTask?> FindAsync(
        Cycle cycle,
        int? number,
        CancellationToken stop
    ) =>
        number is { } known
        && await grains.GetGrain<IModelGrain>(cycle.Model).GetVersionAsync(known, stop)
            is { } version
        && RetrainedTask.CanUpdate(version)
            ? RetrainedTask.Of(version)
            : null;

    private async Task<ChallengeRows> ScoreHeldOutAsync(RetrainedTask task, CancellationToken stop)
    {
        var version = task.Version;
        var own = version.Lineage.Dataset!.Value;
        if (await datasets.FindAsync(own.Name, own.Version, stop) is not { } rows)
            return new(task, []);

        var heldOut = new HeldOutChallenge(
            task,
            rows,
            await ComparedRowsReader.LoadJudgedAsync(grains, artifacts, version, rows, stop)
        );
        foreach (var range in heldOut.ListRanges())
        {
            foreach (var batch in await datasets.ReadAsync(range, rows.Schema, stop))
                heldOut.Add(
                    batch,
                    await scoring.PredictAsync(
                        version,
                        rows.Schema,
                        batch,
                        heldOut.SelectUnpredicted(batch),
                        stop
                    )
                );
        }

        return heldOut.Scores;
    }

    private async Task<ChallengeRows?> ScoreLaterAsync(
        Cycle cycle,
        CycleVersion? previous,
        DatasetManifest? rows,
        CancellationToken stop
    )
    {
        // A new first table has no later rows, and the earlier challengers may have learned it.
        if (
            rows is null
            || previous is null
            || previous.Dataset < cycle.State.SourceCopy
            || await FindAsync(cycle, previous.Version, stop) is not { } task
            || task.Inputs.Except(rows.Schema.Select(column => column.Name)).Any()
        )
            return null;

        var scores = new ChallengeRows(task, rows.Schema);
        foreach (var range in rows.AddedAfter(previous.Dataset))
        {
            foreach (var batch in await datasets.ReadAsync(range, rows.Schema, stop))
            {
                if (scores.IsComplete)
                    return scores;
                scores.Add(
                    batch,
                    await scoring.PredictAsync(
                        task.Version,
                        rows.Schema,
                        batch,
                        [.. batch.RowsOf(null)],
                        stop
                    )
                );
            }
        }

        return scores;
    }
}
