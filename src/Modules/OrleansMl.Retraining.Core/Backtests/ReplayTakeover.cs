using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Core.Rules;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>The step <see cref="RetrainingFlow.Update"/> of a replay while the rule serves. <see cref="TakeoverRules"/> decides.</summary>
internal sealed class ReplayTakeover(
    ReplayModel model,
    ReplayShards shards,
    ReplayTrainer trainer,
    ReplayCollect collect,
    ReplayReport report
)
{
    /// <exception cref="Contracts.InvalidInputException">A training failed.</exception>
    public void Run(DateTimeOffset now)
    {
        var rows = model.Outcomes.Latest;
        var rules = new TakeoverRules(model.Cycle, rows);
        CycleVersion challenger;
        if (rules.Given is { } given)
            challenger = model.Find(given)!.Describe() with { Dataset = model.State.SourceCopy };
        else if (rules.FindObstacle() is not null)
            return;
        else
        {
            challenger = model
                .Add(
                    trainer.Retrain(
                        model.Champion.Task,
                        rows,
                        model.State.Config,
                        model.NextVersion,
                        now
                    )
                )
                .Describe();
            model.State = UpdateRules.Record(model.State, challenger);
        }

        var version = model.Find(challenger.Version)!;
        (model.State, var note) = rules.Judge(
            model.State,
            challenger,
            ScoreHeldOut(version),
            ScoreLater(rules.Previous, rows)
        );
        if (!TakeoverRules.TakesOver(model.State, challenger))
        {
            report.Add(now, BacktestEventKind.Rejected, version.Number, note);
            return;
        }

        collect.Calibrate(version, now);
        model.MoveChampion(version, now);
        report.Add(now, BacktestEventKind.Promoted, version.Number, note);
    }

    private ChallengeRows ScoreHeldOut(ReplayVersion version)
    {
        var rows = model.FindRows(version.Snapshot.Lineage.Dataset!.Value);
        var heldOut = new HeldOutChallenge(version.Task, rows, version.FindJudged(rows));
        foreach (
            var batch in heldOut.ListRanges().SelectMany(range => shards.Read(range, rows.Schema))
        )
            heldOut.Add(
                batch,
                version.Predict(batch, rows.Schema, heldOut.SelectUnpredicted(batch))
            );
        return heldOut.Scores;
    }

    private ChallengeRows? ScoreLater(CycleVersion? previous, DatasetManifest rows)
    {
        if (model.Find(previous?.Version) is not { } version)
            return null;

        var scores = new ChallengeRows(version.Task, rows.Schema);
        foreach (
            var batch in rows.AddedAfter(previous!.Dataset)
                .SelectMany(range => shards.Read(range, rows.Schema))
                .TakeWhile(_ => !scores.IsComplete)
        )
            scores.Add(batch, version.Predict(batch, rows.Schema, batch.RowsOf(null)));
        return scores;
    }
}
