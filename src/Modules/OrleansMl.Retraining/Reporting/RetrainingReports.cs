using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Retraining.Core.Reporting;
using OrleansMl.Retraining.Rows;
using OrleansMl.Retraining.Steps;
using static System.FormattableString;

namespace OrleansMl.Retraining.Reporting;

/// <summary>Sums up a period of a model's continuous training from its datasets, its stored predictions and its events.</summary>
internal sealed class RetrainingReports(
    IGrainFactory grains,
    Cycles cycles,
    IOutcomeRowStore store,
    OutcomeDatasets datasets,
    LoopEvents events,
    ILoopHistory history,
    TimeProvider time
)
{
    /// <inheritdoc cref="IModelRetrainingGrain.GetReportAsync"/>
    public async Task<RetrainingReport> GetAsync(
        string model,
        DateTimeOffset since,
        DateTimeOffset? until,
        CancellationToken cancellationToken
    )
    {
        // Times are stored in whole milliseconds, and the current one belongs to the period.
        var end = until ?? time.GetUtcNow().AddMilliseconds(1);
        if (since >= end)
            throw new InvalidInputException(
                Invariant(
                    $"since: expected a time before {(until is null ? "now" : "until")}, {end.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC, got {since.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC."
                )
            );

        var (snapshot, served) = await cycles.FindServedAsync(model, cancellationToken);
        if (TopicTask.AppliesTo(served))
            throw new InvalidInputException(
                $"Model '{model}' is a recommender, which learns from events and has no outcomes to report on. See 'oml model retrain {model} --status' and 'oml model monitoring {model}'."
            );

        // A loop that was turned off still has its past.
        var serving = await grains.GetGrain<IModelServingGrain>(model).GetAsync(cancellationToken);
        if (serving.Policy.Retraining is null)
            throw Cycles.CreateOffError(model);

        var state = await store.GetStateAsync(model, cancellationToken);

        // Until the next cycle, the dataset has the label of the previous champion.
        var task = RetrainedTask.Of(served);
        if (!state.Schema.HasLabelOf(task))
            task = await FindTaskAsync(model, state.Schema.Version, cancellationToken) ?? task;
        var loss = new RaceLoss(task);
        var counts = await events.CountAsync(snapshot, state, since, end, cancellationToken);
        var outcomes = new PeriodOutcomes(since, end, task.Label);
        await ReadAsync(
            await Task.WhenAll(
                datasets.FindAsync(
                    RetrainingNames.Dataset(model),
                    version: null,
                    cancellationToken
                ),
                datasets.FindAsync(
                    RetrainingNames.HeldDataset(model),
                    version: null,
                    cancellationToken
                )
            ),
            outcomes,
            cancellationToken
        );
        var (all, open, waiting) = await history.CountPredictionsAsync(
            model,
            since,
            end,
            cancellationToken
        );
        var report = outcomes.ApplyTo(
            new()
            {
                Model = model,
                Since = since,
                Until = end,
                Verdict = "",
                Metric = loss.Metric.Name,
                Cycles = Count(LoopEventKind.Cycle) + Count(LoopEventKind.FailedCycle),
                FailedCycles = Count(LoopEventKind.FailedCycle),
                Promotions = Count(LoopEventKind.Promotion),
                Rejections = Count(LoopEventKind.Rejection),
                Rollbacks = Count(LoopEventKind.Rollback),
                OpenPredictions = open,
                WaitingOutcomes = waiting,
            },
            loss
        );

        // The losses of different labels cannot be pooled, so the label with the most outcomes is scored.
        var label = task.Label;
        var most = outcomes.Rows;
        var total = outcomes.Rows;
        foreach (var retired in state.Schema.Retired.Where(each => each.Label != task.Label))
        {
            var earlier = new PeriodOutcomes(since, end, retired.Label);
            await ReadAsync(
                [
                    await datasets.FindAsync(
                        RetrainingNames.Dataset(model),
                        retired.Dataset,
                        cancellationToken
                    ),
                ],
                earlier,
                cancellationToken
            );
            total += earlier.Rows;
            if (
                earlier.Rows <= most
                || await FindTaskAsync(model, retired.Version, cancellationToken) is not { } own
            )
                continue;

            label = retired.Label;
            most = earlier.Rows;
            loss = new RaceLoss(own);
            report = earlier.ApplyTo(report, loss) with
            {
                Metric = loss.Metric.Name,
                HeldRows = report.HeldRows,
            };
        }

        // Expired predictions are counted by the hour, and earlier releases did not count them.
        report = report with
        {
            Outcomes = total + waiting,
            Predictions = Math.Max(all, total + waiting + open),
        };
        var scope =
            total > most
                ? $" This is about the label '{label}', without {Plurals.Count(total - most, "outcome")} of other labels."
            : label != task.Label ? $" This is about the earlier label '{label}'."
            : "";
        return report with { Verdict = ReportVerdict.Of(report) + scope };

        long Count(LoopEventKind kind) => counts.GetValueOrDefault(kind);
    }

    private async Task<RetrainedTask?> FindTaskAsync(
        string model,
        int version,
        CancellationToken cancellationToken
    ) =>
        await grains.GetGrain<IModelGrain>(model).GetVersionAsync(version, cancellationToken)
            is { } found
            ? RetrainedTask.Of(found)
            : null;

    private async Task ReadAsync(
        IEnumerable<DatasetManifest?> found,
        PeriodOutcomes outcomes,
        CancellationToken cancellationToken
    )
    {
        foreach (var dataset in found.Where(each => OutcomeColumns.CountOutcomes(each) > 0))
        {
            var columns = outcomes.SelectColumns(dataset!);
            foreach (var shard in dataset!.Shards)
            {
                var batches = await datasets.ReadAsync(shard, columns, cancellationToken);
                await DedicatedThread.RunAsync(
                    () =>
                    {
                        batches.ForEach(batch => outcomes.Add(batch, columns));
                        return true;
                    },
                    cancellationToken
                );
            }
        }
    }
}
