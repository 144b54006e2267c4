using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Storage.Tests.Tracking;

public abstract partial class TrackingStoreContract
{
    private static readonly string LongText = new('x', 200);

    // Common and rare matches, so that searches both walk an index and sort candidates.
    private static readonly string[] Filters =
    [
        "",
        "metrics.auc > 0.1",
        "metrics.auc >= 0.99 AND params.kind = 'tree'",
        "metrics.tied != 1 AND metrics.auc < 0.9",
        "metrics.tied <= -1e300",
        "params.kind = 'tree' AND metrics.tied >= 0",
        "params.kind != 'tree'",
        "params.kind IS NULL",
        "params.kind IS NOT NULL AND status = 'RUNNING'",
        "params.kind IN ('tree', 'Größe') AND start_time < 20.5",
        "params.kind ILIKE 'GRÖ_e'",
        "params.kind LIKE 'T%'",
        @"params.kind LIKE 'a*[b]\%' AND params.kind ILIKE 'A*[B]\.'",
        $"tags.long = '{LongText}1'",
        "run_id IN ('r7', 'r8', 'r700', 'none')",
        "run_id NOT IN ('r7') AND run_name LIKE 'r1_'",
        "run_name = 'r9'",
        "datasets.context = 'train' AND end_time > 2",
    ];

    private static readonly string[][] Orders =
    [
        [],
        ["metrics.auc DESC"],
        ["metrics.tied", "params.kind DESC"],
        ["metrics.rare DESC", "metrics.tied DESC"],
        ["params.kind", "metrics.auc"],
        ["tags.long DESC"],
        ["end_time DESC", "start_time"],
        ["run_name DESC"],
    ];

    [Fact]
    public async Task A_name_filter_has_no_wildcards()
    {
        string[] names = ["50% Off", "500 off", "a_b", "axb", @"[*?]\.Ö"];
        foreach (var (i, name) in names.Index())
        {
            var run = RandomRun(new Random(i), $"r{i}", 0);
            await Store.CreateRunAsync(run.Info with { Name = name }, run.Batch, Token);
        }

        foreach (
            var (text, expected) in new[] { ("0% off", 0), ("_", 2), (@"[*?]\.ö", 4), ("*", 4) }
        )
        {
            var query = new RunQuery([0]) { Filter = [SearchGrammar.RunNameContains(text)] };
            var found = await Store.SearchRunsAsync(query, Token);
            Assert.Equal($"r{expected}", Assert.Single(found.Items).Info.Id);
        }
    }

    [Fact]
    public async Task Every_search_plan_returns_what_filtering_and_sorting_in_memory_does()
    {
        var other = (await Store.CreateExperimentAsync("default", "other", null, [], Token))!.Id;
        var random = new Random(3);
        var runs = Enumerable
            .Range(0, 1500)
            .Select(i => RandomRun(random, $"r{i}", i % 10 == 0 ? other : 0))
            .ToList();
        await Task.WhenAll(runs.Select(run => Store.CreateRunAsync(run.Info, run.Batch, Token)));
        foreach (var deleted in runs[^20..])
            await Store.SetRunDeletedAsync(deleted.Info.Id, true, Token);
        var newestFirst = runs[..^20]
            .OrderByDescending(run => run.Info.StartTime)
            .ThenBy(run => run.Info.Id, StringComparer.Ordinal)
            .ToList();

        foreach (
            var (filter, order) in Filters.SelectMany(filter =>
                Orders.Select(order => (filter, order))
            )
        )
        {
            var query = new RunQuery(random.Next(3) == 0 ? [0, other] : [0])
            {
                Filter = SearchGrammar.Runs.ParseFilter(filter),
                OrderBy = SearchGrammar.Runs.ParseOrderBy(order),
                Offset = random.GetItems([0, 0, 0, 3, 40, 1200], 1)[0],
                Limit = random.Next(1, 8),
            };

            var found = await Store.SearchRunsAsync(query, Token);

            var expected = newestFirst
                .Where(run => query.ExperimentIds.Contains(run.Info.ExperimentId))
                .Search(query.Filter, query.OrderBy, ValueOf)
                .Page(query.Offset, query.Limit);
            var search = $"{filter} by {string.Join(", ", order)} from {query.Offset}";
            Assert.Equal(
                $"{search}: {string.Join(' ', expected.Items.Select(run => run.Info.Id))}, next {expected.NextOffset}",
                $"{search}: {string.Join(' ', found.Items.Select(run => run.Info.Id))}, next {found.NextOffset}"
            );
        }
    }

    private static (TrackedRunInfo Info, RunBatch Batch) RandomRun(
        Random random,
        string id,
        long experiment
    )
    {
        double[] tied =
        [
            0,
            1,
            1,
            1,
            -2,
            double.NaN,
            double.NegativeInfinity,
            double.PositiveInfinity,
        ];
        string[] kinds = ["tree", "tree", "tree", "tree", "Tree", "Größe", @"a*[b]\.", ""];
        var batch = new RunBatch
        {
            Metrics =
            [
                .. Maybe(0.9, new TrackedMetric("auc", random.NextDouble(), 1, 1)),
                .. Maybe(0.9, new TrackedMetric("tied", random.GetItems(tied, 1)[0], 1, 1)),
                .. Maybe(
                    0.004,
                    new TrackedMetric("rare", random.GetItems([1, 2, double.NaN], 1)[0], 1, 1)
                ),
            ],
            Params = Maybe(0.9, KeyValuePair.Create("kind", random.GetItems(kinds, 1)[0])),
            Tags = Maybe(0.5, KeyValuePair.Create("long", $"{LongText}{random.Next(3)}")),
            Datasets = Maybe(
                0.3,
                new DatasetInput("d", "1", "", "")
                {
                    Tags = [new(TrackingTags.DatasetContext, "train")],
                }
            ),
        };
        return (
            Info(id, experiment) with
            {
                StartTime = random.Next(100),
                EndTime = random.Next(6) is > 0 and var end ? end : null,
            },
            batch
        );

        T[] Maybe<T>(double probability, T item) => random.NextDouble() < probability ? [item] : [];
    }

    private static object? ValueOf((TrackedRunInfo Info, RunBatch Batch) run, SearchField field) =>
        field switch
        {
            { Kind: SearchFieldKind.Metric } => run
                .Batch.Metrics.FirstOrDefault(metric => metric.Key == field.Key)
                ?.Value,
            { Kind: SearchFieldKind.Param } => run
                .Batch.Params.FirstOrDefault(pair => pair.Key == field.Key)
                .Value,
            { Kind: SearchFieldKind.Tag } => run
                .Batch.Tags.FirstOrDefault(pair => pair.Key == field.Key)
                .Value,
            { Kind: SearchFieldKind.Dataset } => run.Batch.Datasets.Count > 0 ? "train" : null,
            { Key: "start_time" } => run.Info.StartTime,
            { Key: "end_time" } => run.Info.EndTime,
            { Key: "status" } => "RUNNING",
            _ => run.Info.Id,
        };
}
