using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Retraining.Core.Decisions;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>
/// The step <see cref="RetrainingFlow.Update"/> of a replay, and the promotion that follows it. <see cref="UpdateRules"/>,
/// <see cref="CandidateRules"/> and <see cref="NoRegressionRule"/> decide.
/// </summary>
internal sealed class ReplayUpdate(
    ReplayModel model,
    ReplayTrainer trainer,
    ReplayComparer comparer,
    ReplayTakeover takeover,
    ReplayRule? rule,
    ReplayReport report
)
{
    /// <exception cref="Contracts.InvalidInputException">A training or a comparison failed.</exception>
    public void Run(DateTimeOffset now)
    {
        model.State = UpdateRules.Review(model.Cycle, now);
        if (model.Champion.Task.IsRule)
        {
            takeover.Run(now);
            return;
        }

        var rules = new UpdateRules(
            model.Cycle,
            model.Outcomes.Latest,
            model.Open.Find(model.State.OpenVersion)
        );
        if (rules.FindObstacle() is not null)
            return;

        model.State = UpdateRules.Begin(model.State);
        var trained = Train(rules, now);
        model.State = rules.Conclude(model.State, trained.Describe());

        var candidate = new CandidateRules(rules, trained.Snapshot.Id);
        var verdict = candidate.FindComparison() is { } comparison
            ? candidate.Judge(comparer.Compare(comparison).Slices[0])
            : new();
        if (verdict.Obstacle is { } obstacle)
            report.Add(now, BacktestEventKind.Rejected, trained.Number, obstacle);
        else if (verdict.Replacement is { } kind)
            Replace(candidate, kind, trained, now);
        else
            Promote(trained, replacement: null, now);
    }

    private ReplayVersion Train(UpdateRules rules, DateTimeOffset now)
    {
        var champion = rules.Cycle.Champion;
        var start = rules.Continues ? model.Champion : PrepareBasis(rules, now);
        return model.Add(
            start is null
                ? trainer.Retrain(champion, rules.Rows, model.State.Config, model.NextVersion, now)
                : trainer.Update(
                    start.Task,
                    start,
                    rules.Rows,
                    model.Open.Find(rules.Open?.Version),
                    model.NextVersion,
                    now
                )
        );
    }

    private ReplayVersion? PrepareBasis(UpdateRules rules, DateTimeOffset now)
    {
        if (
            model.Find(rules.Cycle.State.Progress.Basis) is { } known
            && rules.CanReuse(known.Snapshot, hasErasedRows: false)
        )
            return known;
        if (model.Outcomes.Find(rules.FindBasisRows()) is not { } rows)
            return null;

        var basis = model.Add(
            trainer.Retrain(rules.Cycle.Champion, rows, model.State.Config, model.NextVersion, now)
        );
        model.State = UpdateRules.RecordBasis(model.State, basis.Describe());
        return basis;
    }

    private void Replace(
        CandidateRules candidate,
        ReplacementKind kind,
        ReplayVersion trained,
        DateTimeOffset now
    )
    {
        var version =
            kind is ReplacementKind.Training
                ? trained.Describe()
                : candidate.FindFallback(kind) ?? CreateFallback(kind, now);
        model.State = candidate.Replace(model.State, kind, version, now);
        Promote(model.Find(version.Version)!, model.State.Race.Replacement, now);
    }

    private CycleVersion CreateFallback(ReplacementKind kind, DateTimeOffset now)
    {
        var rows = model.Outcomes.Latest;
        var fallback = kind switch
        {
            ReplacementKind.FirstVersion => model.First.Copy(model.NextVersion, now),
            ReplacementKind.Rule => trainer.CreateRule(rule!, model.NextVersion, rows.Id, now),
            _ => trainer.TrainConstant(model.Champion.Task, rows, model.NextVersion, now),
        };
        if (fallback.Task.IsRule)
            model.State = model.State with { Rule = model.State.Rule.Add(fallback.Number) };
        return model.Add(fallback).Describe() with { Dataset = rows.Id.Version };
    }

    private void Promote(ReplayVersion version, Replacement? replacement, DateTimeOffset now)
    {
        // The race has judged a fallback.
        var (objection, reason) = replacement is { Kind: not ReplacementKind.Training }
            ? (null, "")
            : CheckRegression(version);
        if (objection is not null)
        {
            report.Add(
                now,
                BacktestEventKind.Rejected,
                version.Number,
                $"Not promoted, because {objection}."
            );
            return;
        }

        model.MoveChampion(version, now);
        if (replacement is null)
            report.Add(
                now,
                BacktestEventKind.Promoted,
                version.Number,
                $"Promoted, because {reason}."
            );
        else
            report.Add(
                now,
                BacktestEventKind.Replaced,
                version.Number,
                $"It is {replacement.Describe()}, and {replacement.Finding}."
            );
    }

    private (string? Objection, string Reason) CheckRegression(ReplayVersion candidate)
    {
        var served = model.Champion.Snapshot;
        var rows = model.Outcomes.Latest;
        var comparison = comparer.Compare(
            new()
            {
                Model = $"{candidate.Snapshot.Id}",
                Against = $"{served.Id}",
                Dataset = $"{rows.Id}",
            }
        );
        var (check, reason, _) = new NoRegressionRule(candidate.Snapshot, served, served).Examine(
            comparison,
            isHoldOut: false,
            model.FindRows(served.Lineage.Dataset!.Value),
            rows
        );
        return (check.FindObjection(), reason);
    }
}
