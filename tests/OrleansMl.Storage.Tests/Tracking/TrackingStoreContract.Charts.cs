using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Storage.Tests.Tracking;

public abstract partial class TrackingStoreContract
{
    [Fact]
    public async Task A_curve_has_several_steps_or_values_and_is_thinned_without_losing_its_ends()
    {
        var batch = new RunBatch
        {
            Metrics =
            [
                .. Enumerable.Range(0, 102).Select(i => new TrackedMetric("loss", -i, i, i)),
                new("stepless", 1, 1, 0),
                new("stepless", 2, 2, 0),
                new("logged twice", 1, 1, 0),
                new("logged twice", 1, 2, 0),
                new("final", 1, 1, 0),
            ],
        };
        await Store.CreateRunAsync(Info("a"), batch, Token);
        await Store.CreateRunAsync(Info("b"), batch, Token);

        var curve = Assert.Single(await Store.GetCurvesAsync(["a"], ["loss", "none"], 4, Token));

        Assert.Equal(["loss", "stepless"], await Store.ListCurveKeysAsync(["a", "b"], Token));
        Assert.Equal(("a", "loss", 102), (curve.RunId, curve.Key, curve.Total));
        Assert.Equal([0, -26, -52, -78, -101], curve.Points.Select(point => point.Value));
    }

    [Fact]
    public async Task Parameters_can_be_sorted_by_value_and_matching_runs_counted()
    {
        await Store.CreateRunAsync(Info("unset"), new(), Token);
        foreach (var size in new[] { "128", "None", "16", "1e-3", "deleted" })
            await Store.CreateRunAsync(Info(size), new() { Params = [new("size", size)] }, Token);
        await Store.SetRunDeletedAsync("deleted", true, Token);

        var query = new RunQuery([0])
        {
            OrderBy = SearchGrammar.Runs.ParseOrderBy(["params.size DESC"]),
            SortsNumbersByValue = true,
        };
        var sorted = await Store.SearchRunsAsync(query, Token);
        var filter = SearchGrammar.Runs.ParseFilter("params.size LIKE '1%'");

        Assert.Equal(
            ["128", "16", "1e-3", "None", "unset"],
            sorted.Items.Select(run => run.Info.Id)
        );
        Assert.Equal(5, await Store.CountRunsAsync(query with { Limit = 1 }, Token));
        Assert.Equal(3, await Store.CountRunsAsync(query with { Filter = filter }, Token));
    }
}
