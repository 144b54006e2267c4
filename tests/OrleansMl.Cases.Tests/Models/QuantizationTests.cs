using System.Text.Json;

namespace OrleansMl.Cases.Tests.Models;

public sealed class QuantizationTests(CasesSilo silo)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_quantized_version_is_measured_and_served_only_after_it_passes_a_gate()
    {
        var rows = Enumerable
            .Range(0, 600)
            .Select(i =>
                $"{i % 31},{i % 17},{((i % 31) + (i % 17) + (i % 7) > 26 ? "high" : "low")}"
            );
        var file = silo.Scratch("int8.csv");
        await File.WriteAllLinesAsync(file, rows.Prepend("a,b,level"), Token);
        (await silo.Oml("dataset", "import", "int8", file)).Done();
        await TrainAsync("combiner: { hidden: [256, 256] }");

        var result = await QuantizeAsync();

        Assert.InRange(
            result.GetProperty("bytes").GetDouble()
                / result.GetProperty("originalBytes").GetDouble(),
            0.25,
            0.35
        );
        var document = silo.Scratch("int8-evaluate.yaml");
        await File.WriteAllTextAsync(document, "model: int8@2", Token);
        var served = (await silo.Oml("task", "create", "evaluate", document, "--follow", "--json"))
            .Done()
            .Json.GetProperty("result");
        var reported = result.GetProperty("comparison");
        Assert.Equal("int8@1", served.GetProperty("against").GetString());
        Assert.Equal(LogLoss(served, "metrics"), LogLoss(reported, "metrics"), 1e-7);
        Assert.Equal(LogLoss(served, "against"), LogLoss(reported, "against"), 1e-7);
        Assert.NotEqual(LogLoss(reported, "against"), LogLoss(reported, "metrics"));
        Assert.Equal("int8@2", (await QuantizeAsync()).GetProperty("model").GetString());

        Assert.False(await IsPromotedAsync("accuracy >= champion.accuracy + 0.2"));
        Assert.True(await IsPromotedAsync("accuracy >= champion.accuracy - 0.05"));
        Assert.Contains(
            "int8@4 is already the INT8 version of int8@1",
            (await silo.Oml("model", "quantize", "int8")).Error
        );

        await TrainAsync("start_from: { model: int8 }");
        Assert.Contains(
            "warm-started from int8@1",
            (await silo.Oml("model", "show", "int8@5")).Done().Out
        );
    }

    private static double LogLoss(JsonElement comparison, string side) =>
        comparison.GetProperty("slices")[0].GetProperty(side).GetProperty("logLoss").GetDouble();

    private async Task<bool> IsPromotedAsync(string rule) =>
        (await QuantizeAsync("--when", rule))
            .GetProperty("promotion")
            .GetProperty("promoted")
            .GetBoolean();

    private async Task<JsonElement> QuantizeAsync(params string[] more) =>
        (await silo.Oml(["model", "quantize", "int8", "--json", .. more])).Done().Json;

    private async Task TrainAsync(string keys)
    {
        var file = silo.Scratch("int8.yaml");
        await File.WriteAllTextAsync(
            file,
            $"{{ model: int8, dataset: int8, input_features: all, output_features: [{{ name: level, type: category }}], trainer: {{ epochs: 2 }}, {keys} }}",
            Token
        );
        (await silo.Oml("train", file, "--follow")).Done();
    }
}
