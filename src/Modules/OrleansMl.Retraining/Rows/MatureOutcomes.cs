using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Retraining.Rows;

/// <summary>Finds which stored predictions are mature, and settles those that have waited in vain.</summary>
internal sealed class MatureOutcomes(
    IOutcomeRowStore store,
    IPredictionSamples samples,
    OutcomeSorter sorter,
    QualityReader tasks,
    QualityJoin join,
    TimeProvider time
)
{
    public async Task<Maturity> EstimateAsync(Cycle cycle, CancellationToken stop)
    {
        var now = time.GetUtcNow();

        // Beyond this period, the stored predictions are a selection: the collected and the unreported ones are deleted.
        var since = cycle.State.Collecting.KeepYoung(
            now - QualityPolicies.FeedbackPeriodOf(cycle.Serving)
        );
        var cases = await samples.ReadCasesAsync(cycle.Model, since, OutcomeDelays.MaxCases, stop);
        var history = await sorter.FindHistoryAsync(cycle, stop);
        cases = [.. cases.Where(each => history.Predicts(each.Version, cycle.Champion.Label))];
        return await DedicatedThread.RunAsync(
            () => Maturity.Of(cases, cycle.Champion, cycle.Policy, cycle.State, now),
            stop
        );
    }

    /// <summary>Gives the default outcome to the predictions whose waiting time has ended, unless no report could have reached them.</summary>
    /// <returns>How many were left out for that.</returns>
    public async Task<int> SettleAsync(Cycle cycle, Maturity maturity, CancellationToken stop)
    {
        if (cycle.Policy.DefaultOutcome is not { } text)
            return 0;

        var before = maturity.DefaultBefore;
        var leftOut = maturity.Unreachable.WithoutKey
            ? await store.LeaveOutAsync(
                cycle.Model,
                DateTimeOffset.MinValue,
                before,
                onlyWithoutKey: true,
                stop
            )
            : 0;
        foreach (var period in maturity.Unreachable.Periods)
            leftOut += await store.LeaveOutAsync(
                cycle.Model,
                period.From,
                period.Before < before ? period.Before : before,
                onlyWithoutKey: false,
                stop
            );

        var quality = cycle.Serving.Watch!.Quality!;
        while (
            await store.ApplyDefaultAsync(
                cycle.Model,
                before,
                QualityPolicies.WaitOf(cycle.Policy),
                new GroundTruth(text, null),
                CreateContextAsync,
                stop
            ) > 0
        )
            await join.ReportAsync(cycle.Model, stop);
        return leftOut;

        async Task<JoinContext> CreateContextAsync(IEnumerable<int> versions)
        {
            // The default outcome is one of the champion's label. Without an evaluator, a prediction gets none.
            var history = await sorter.FindHistoryAsync(cycle, stop);
            var found = await tasks.FindRetrainedTasksAsync(
                cycle.Model,
                versions.Where(version => history.Predicts(version, cycle.Champion.Label)),
                cycle.Champion.Version.Id.Version,
                stop
            );
            var window = new QualityPeriod(
                QualityClock.Begin(quality, time.GetUtcNow()),
                quality.WindowSeconds
            );
            return new(
                cycle.Model,
                window,
                found.ToDictionary(task => task.Key, task => task.Value.Evaluator)
            )
            {
                LabelOf = history.LabelOf,
            };
        }
    }
}
