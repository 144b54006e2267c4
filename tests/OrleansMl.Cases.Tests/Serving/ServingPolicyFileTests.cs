using OrleansMl.Cases.Tests.Documentation;

namespace OrleansMl.Cases.Tests.Serving;

public sealed class ServingPolicyFileTests(CasesSilo silo)
{
    [Fact]
    public async Task A_misspelled_key_is_rejected_with_a_suggestion_and_the_policy_is_unchanged()
    {
        await ImportAsync("misspelt");
        (
            await silo.Oml("model", "serving", "misspelt", Example("serving/serving-limits.json"))
        ).Done();
        var before = (await silo.Oml("model", "serving", "misspelt")).Done().Out;

        var rejected = await silo.Oml(
            "model",
            "serving",
            "misspelt",
            CasesSilo.File("more/misspelt.json")
        );

        Assert.Contains("'bacthing'", rejected.Ended(2).Error, StringComparison.Ordinal);
        Assert.Contains("'batching'", rejected.Error, StringComparison.Ordinal);
        Assert.Contains("requestsPerSecond", before, StringComparison.Ordinal);
        Assert.Equal(before, (await silo.Oml("model", "serving", "misspelt")).Done().Out);
    }

    [Theory]
    [InlineData("serving/serving-batching.json", "defaultTimeoutMicroseconds")]
    [InlineData("serving/serving-cache.json", "maxAgeSeconds")]
    [InlineData("serving/serving-limits.json", "requestsPerSecond")]
    [InlineData("serving/serving-watch.json", "strange-rows")]
    public async Task The_example_policies_are_accepted_unchanged(string file, string part)
    {
        await ImportAsync("exemplary");
        (await silo.Oml("model", "serving", "exemplary", Example(file), "--merge")).Done();

        Assert.Contains(
            part,
            (await silo.Oml("model", "serving", "exemplary")).Done().Out,
            StringComparison.Ordinal
        );
    }

    private async Task ImportAsync(string model) =>
        (await silo.Oml("model", "import", model, CasesSilo.File("onnx/rows-alone.onnx"))).Done();

    private static string Example(string name) =>
        Path.Combine(DocumentedWorld.Root(), "examples", name);
}
