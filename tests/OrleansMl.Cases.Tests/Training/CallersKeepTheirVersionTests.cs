namespace OrleansMl.Cases.Tests.Training;

/// <summary>A version with different inputs does not take over a name that is in use.</summary>
public sealed class CallersKeepTheirVersionTests(CasesSilo silo)
{
    [Fact]
    public async Task Callers_keep_the_compatible_version_until_the_alias_is_moved_explicitly()
    {
        (await silo.Oml("dataset", "import", "kept", CasesSilo.File("data/codes.csv"))).Done();
        await TrainAsync("[{ name: weight, type: number }]");
        var call = await silo.Oml("predict", "kept", "--row", "weight=10.2");

        var changed = await TrainAsync("all");
        var after = await silo.Oml("predict", "kept", "--row", "weight=10.2");

        Assert.Contains("requires the new input 'code'", changed.Out);
        Assert.Contains("oml model alias kept champion 2", changed.Out);
        Assert.Equal(call.Done().Out, after.Done().Out);

        var moved = (await silo.Oml("model", "alias", "kept", "champion", "2")).Done();
        Assert.Contains(
            "warning: callers of 'kept': Version 2 requires the new input 'code'",
            moved.Error
        );
        (await silo.Oml("predict", "kept", "--row", "weight=10.2", "code=B7")).Done();
    }

    private async Task<OmlRun> TrainAsync(string inputs)
    {
        var file = silo.Scratch("kept.yaml");
        await File.WriteAllTextAsync(
            file,
            $"""
            model: kept
            dataset: kept
            input_features: {inputs}
            output_features:
              - name: side
                type: category
            """,
            TestContext.Current.CancellationToken
        );
        return (await silo.Oml("train", file, "--follow")).Done();
    }
}
