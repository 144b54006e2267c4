using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Tables;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Retraining.Rows;

/// <summary>Compares the rows of a user's training with the cases that continuous training has, by their keys.</summary>
internal sealed class TablePlanner(
    IOutcomeRowStore store,
    BlockingRowReader reader,
    OutcomeSorter sorter,
    TimeProvider time
)
{
    /// <summary>The stored predictions are searched for the keys of this many of the newest rows, and of the open ones.</summary>
    private const int MaxRecentRows = 200_000;

    private const int KeysAtOnce = 2_000;

    /// <param name="table">The rows before the training changed their labels.</param>
    /// <param name="earlier">The dataset whose outcomes stay; null if there is none.</param>
    public async Task<TablePlan> PlanAsync(
        Cycle cycle,
        DatasetManifest table,
        MatureLabels? labels,
        DatasetManifest? earlier,
        CancellationToken stop
    )
    {
        var plan = new TablePlan();
        if (cycle.Policy.Key is not { } key)
            return plan;

        var source = new TableCases(cycle.Champion, table, labels, key, columns =>
            reader.Read(table, columns, stop)
        );
        var oldest = time.GetUtcNow() - QualityPolicies.FeedbackPeriodOf(cycle.Serving);
        var cases = cycle.IsUpgrading
            ? []
            : await DedicatedThread.RunAsync(() => source.Find(table.CreatedAt, oldest), stop);
        var stored = await FindStoredAsync(cycle, source, cases, stop);

        // The predictions of another label stand for no case, because they cannot be learned.
        var history = await sorter.FindHistoryAsync(cycle, stop);
        var matches = await DedicatedThread.RunAsync(
            () =>
                Match(
                    source,
                    ReadKnown(
                        stored.Where(each =>
                            history.Predicts(each.Prediction.Version, cycle.Champion.Label)
                        ),
                        earlier,
                        key,
                        source.TimeColumn,
                        stop
                    )
                ),
            stop
        );
        foreach (var (row, open) in matches)
        {
            // The previous release would not replace a provisional row.
            if (open is null)
                plan.Drop(row);
            else if (!cycle.IsUpgrading)
                plan.Await(row, open.Identity);

            if (open is { Prediction.IsServed: false } && row is { IsLearned: false, Label: { } })
                plan.Labels.Add((open, row));
        }

        var byKey = stored.ToLookup(each => each.Prediction.Key!, each => each.Prediction.At);
        plan.Cases.AddRange(
            cases
                .ExceptBy(matches.Select(match => match.Row.Position), each => each.Row.Position)
                .Select(PlaceLast)
        );
        return plan;

        // A report goes to the latest prediction of its key.
        TableCase PlaceLast(TableCase each) =>
            each.Row.Label is null
            && byKey[each.Row.Key].DefaultIfEmpty().Max() is var last
            && last >= each.At
                ? each with
                {
                    At = last.AddMilliseconds(1),
                }
                : each;
    }

    private static List<(TableRow Row, KeyedPrediction? Open)> Match(
        TableCases source,
        Dictionary<string, KnownCases> known
    ) =>
        known.Count == 0
            ? []
            :
            [
                .. source
                    .Read()
                    .Where(row => known.ContainsKey(row.Key))
                    .GroupBy(row => row.Key)
                    .SelectMany(rows => known[rows.Key].Match(rows)),
            ];

    private async Task<List<KeyedPrediction>> FindStoredAsync(
        Cycle cycle,
        TableCases source,
        IReadOnlyList<TableCase> cases,
        CancellationToken stop
    )
    {
        List<KeyedPrediction> stored = [];
        var recent = await HasUncollectedAsync(cycle.Model, stop)
            ? await DedicatedThread.RunAsync(
                () => TableCases.TakeNewest(source.Read(), MaxRecentRows),
                stop
            )
            : [];
        foreach (
            var keys in cases
                .Select(each => each.Row.Key)
                .Union(recent.Select(row => row.Key))
                .Chunk(KeysAtOnce)
        )
            stored.AddRange(await store.FindCasesAsync(cycle.Model, keys, stop));
        return stored;
    }

    private async Task<bool> HasUncollectedAsync(string model, CancellationToken stop) =>
        await store.CountAsync(model, PredictionRange.All, 1, stop) > 0
        || await store.CountAsync(model, PredictionRange.All with { IsOpen = true }, 1, stop) > 0;

    private Dictionary<string, KnownCases> ReadKnown(
        IEnumerable<KeyedPrediction> stored,
        DatasetManifest? earlier,
        string key,
        DatasetColumn? dates,
        CancellationToken stop
    )
    {
        Dictionary<string, KnownCases> known = [];
        foreach (var each in stored)
            Get(each.Prediction.Key!).Stored.Add(each);
        if (earlier?.Schema.FirstOrDefault(column => column.Name == key) is not { } keys)
            return known;

        foreach (var row in Read().Where(row => row.Prediction.Id is not null))
            Get(row.Key).Collected.Add(row.Prediction);

        // A negative number marks a provisional row, whose prediction stands for it.
        foreach (var row in Read().Where(row => row.Prediction is (null, >= 0)))
            known.GetValueOrDefault(row.Key)?.Copied.Add(row.Time);
        return known;

        KnownCases Get(string text) => known.GetValueOrDefault(text) ?? (known[text] = new());

        IEnumerable<(string Key, (string Id, long Row) Prediction, DateTimeOffset? Time)> Read()
        {
            var date = earlier.Schema.FirstOrDefault(column =>
                column.Name == dates?.Name && column.Kind is ColumnKind.Date
            );
            List<DatasetColumn> columns =
            [
                .. new[] { keys, OutcomeColumns.Id, OutcomeColumns.Row, date }
                    .OfType<DatasetColumn>()
                    .DistinctBy(column => column.Name),
            ];
            foreach (var batch in reader.Read(earlier, columns.ConvertAll(each => each.Name), stop))
            {
                var times = date is null
                    ? null
                    : batch.Columns[OutcomeColumns.IndexOf(columns, date.Name)];
                foreach (var (row, prediction) in OutcomeColumns.Identify(batch, columns).Index())
                {
                    if (TableCases.KeyAt(keys, batch.Columns[0], row) is { } text)
                        yield return (text, prediction, TableCases.DateAt(times, row));
                }
            }
        }
    }
}
