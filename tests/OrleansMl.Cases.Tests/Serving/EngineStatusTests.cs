namespace OrleansMl.Cases.Tests.Serving;

public sealed class EngineStatusTests(CasesSilo silo)
{
    [Fact]
    public async Task A_loaded_version_names_its_engine_and_the_reason_for_a_fallback()
    {
        const string Model = "engine-status";
        (await silo.Oml("model", "import", Model, CasesSilo.File("onnx/rows-alone.onnx"))).Done();
        (await silo.Oml("model", "load", $"{Model}@1")).Done();

        var version = (await silo.Oml("model", "show", $"{Model}@1", "--json")).Done().Json;

        var engine = Assert.Single(version.GetProperty("engines").EnumerateArray());
        var description = $"onnxruntime. {engine.GetProperty("fallback").GetString()}";
        Assert.Contains(description, (await silo.Oml("model", "show", Model)).Done().Out);
        Assert.Contains(
            description,
            await silo.Http.GetStringAsync(
                $"console/models/{Model}",
                TestContext.Current.CancellationToken
            )
        );
    }
}
