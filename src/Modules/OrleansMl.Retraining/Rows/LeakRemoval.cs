using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Outcomes.Leaks;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Steps;
using OrleansMl.Retraining.Triggers;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Retraining.Rows;

/// <summary>Begins the <see cref="LeakWatch"/> of a user's training, and removes what it finds from the dataset of outcomes.</summary>
internal sealed partial class LeakRemoval(
    Cycles cycles,
    IOutcomeRowStore store,
    IPredictionSamples samples,
    OutcomeDatasets datasets,
    BlockingRowReader reader,
    TimeProvider time,
    ILogger<LeakRemoval> logger
)
{
    private readonly LeakChecks _checks = new(store, samples);

    /// <summary>Must precede the collecting, which hides the predictions from it. It can be repeated after a crash.</summary>
    public async Task<(Cycle Cycle, DatasetManifest Rows, IEnumerable<string> Notes)> RunAsync(
        Cycle cycle,
        DatasetManifest rows,
        CancellationToken stop
    )
    {
        if (cycle.IsUpgrading)
            return (cycle, rows, []);

        var source = cycle.State.Source;
        if (
            cycle.State.Leaks?.Source != source
            && cycle.Champion.Version.Lineage.Dataset == source
            && await SampleAsync(cycle, cycle.Champion.Inputs, stop) is { } first
        )
        {
            var begun = LeakWatch.Begin(cycle.Champion, first);
            cycle = await cycles.ChangeAsync(cycle, state => state with { Leaks = begun }, stop);
        }

        cycle = cycle with { State = await _checks.CheckAsync(cycle.Model, cycle.State, stop) };
        if (cycle.State.Leaks is not { IsDue: true } watch)
            return (cycle, rows, []);

        var (next, leaks) = await SampleAsync(
            cycle,
            watch.Suspects.Select(each => each.Column),
            stop
        )
            is { } sample
            ? watch.Judge(
                sample,
                await samples.ReadYoungAsync(
                    cycle.Model,
                    DateTimeOffset.UnixEpoch,
                    LeakWatch.RowsAtOnce,
                    stop
                ),
                cycle.State.Schema.Version
            )
            : (watch with { Suspects = [] }, []);
        if (leaks.Count > 0)
            rows = await RemoveAsync(cycle, rows, leaks, stop);

        var changed = await cycles.ChangeAsync(
            cycle,
            state =>
                leaks.Count == 0
                    ? state with
                    {
                        Leaks = next,
                    }
                    : RemovedLeaks.Forgive(
                        cycle with
                        {
                            State = state with { Leaks = next },
                        },
                        leaks,
                        time.GetUtcNow()
                    ),
            stop
        );
        foreach (var leak in leaks)
            LogRemoved(cycle.Model, leak.Note);
        return (changed, rows, leaks.Select(leak => leak.Note));
    }

    /// <summary>Returns null if the training's rows were deleted.</summary>
    private async Task<InputSample?> SampleAsync(
        Cycle cycle,
        IEnumerable<string> inputs,
        CancellationToken stop
    ) =>
        cycle.State.Source is { } id
        && await datasets.FindAsync(id.Name, id.Version, stop) is { } trained
            ? await DedicatedThread.RunAsync(
                () =>
                    new InputSample(
                        StoredConfigs.Get(cycle.State.Config),
                        trained,
                        inputs,
                        labels: null,
                        columns => reader.Read(trained, columns, stop)
                    ),
                stop
            )
            : null;

    private async Task<DatasetManifest> RemoveAsync(
        Cycle cycle,
        DatasetManifest rows,
        IReadOnlyList<UnsetInput> leaks,
        CancellationToken stop
    ) =>
        (
            await datasets.RewriteAsync(
                cycle.Dataset,
                cycle.Model,
                rows,
                rows.Schema,
                [
                    .. ShardPart
                        .Of(rows)
                        .Select(part =>
                            part with
                            {
                                Change = batch =>
                                    leaks.Aggregate(batch, (changed, leak) =>
                                        leak.Apply(changed, rows.Schema)
                                    ),
                            }
                        ),
                ],
                stop
            )
        )!;

    [LoggerMessage(LogLevel.Warning, "Model {Model}: {Note}")]
    private partial void LogRemoved(string model, string note);
}
