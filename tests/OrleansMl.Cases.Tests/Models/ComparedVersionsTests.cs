using System.Globalization;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Models;

/// <summary>Checks comparisons against the metrics that training computes independently on the same rows.</summary>
public sealed class ComparedVersionsTests(CasesSilo silo)
{
    // In another order than the table's columns.
    private const string Several =
        "{ name: price, type: number }, { name: size, type: category }, { name: most, column: days, type: number, loss: { type: quantile, quantile: 0.9 } }, { name: late, type: binary }";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_output_is_evaluated_with_its_own_column_and_loss()
    {
        var random = new Random(1);
        var rows = Enumerable
            .Range(0, 3_000)
            .Select(_ => (Weight: random.NextDouble() * 10, Noise: random.NextDouble()))
            .Select(row =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{row.Weight + (row.Noise * 4) > 7},{row.Weight + (row.Noise * 20):0.00},{(row.Weight + row.Noise > 5 ? "big" : "small")},{(row.Weight * 100) + row.Noise:0.00},{row.Weight:0.00}kg"
                )
            );
        var file = silo.Scratch("compared.csv");
        await File.WriteAllLinesAsync(file, rows.Prepend("late,days,size,price,weight"), Token);
        (await silo.Oml("dataset", "import", "compared", file)).Done();
        var trained = await TrainAsync(Several);

        var slices = (await SubmitAsync("evaluate", "model: compared@1", "--json"))
            .Done()
            .Json.GetProperty("result")
            .GetProperty("slices")
            .EnumerateArray()
            .ToDictionary(
                slice => slice.GetProperty("output").GetString()!,
                slice => slice.GetProperty("metrics")
            );

        foreach (
            var (output, ours, theirs) in new[]
            {
                ("price", "meanAbsoluteError", "mae"),
                ("most", "meanAbsoluteError", "mae"),
                ("size", "logLoss", "log_loss"),
                ("late", "accuracy", "accuracy"),
            }
        )
            Assert.Equal(
                trained.GetProperty($"{output}_{theirs}").GetDouble(),
                slices[output].GetProperty(ours).GetDouble(),
                tolerance: 0.01
            );

        var pounds = silo.Scratch("compared-pounds.csv");
        var text = await File.ReadAllTextAsync(file, Token);
        await File.WriteAllTextAsync(
            pounds,
            text.Replace("kg", "lb", StringComparison.Ordinal),
            Token
        );
        (await silo.Oml("dataset", "import", "compared-pounds", pounds)).Done();
        Assert.Contains(
            "column 'weight' has the unit 'lb'",
            (await SubmitAsync("evaluate", "{ model: compared@1, dataset: compared-pounds }"))
                .Ended(2)
                .Error
        );
        var report = await silo.Oml("model", "report", "compared@1", "--data", "compared-pounds");
        Assert.Contains("column 'weight' has the unit 'lb'", report.Out + report.Error);

        // A barely trained model predicts near the mean, so squared error would wrongly favor it.
        await TrainAsync(
            "{ name: most, column: days, type: number, loss: { type: quantile, quantile: 0.9 } }",
            "trainer: { epochs: 1, optimizer: { type: sgd, learning_rate: 0.000001 } }"
        );
        Assert.Matches(
            @"better \(pinball loss\)\s+compared@1 was promoted to 'next': it beats compared@2",
            (
                await SubmitAsync(
                    "promote",
                    "{ model: compared@1, against: compared@2, alias: next }"
                )
            )
                .Done()
                .Out
        );
        await TrainAsync("{ name: days, type: number }");
        Assert.Contains(
            "compared@3 predicts 'days', but compared@2 predicts the quantile 0.9 of 'days'",
            (await SubmitAsync("evaluate", "{ model: compared@3, against: compared@2 }"))
                .Ended(2)
                .Error
        );
    }

    /// <returns>The metrics of the test rows.</returns>
    private async Task<JsonElement> TrainAsync(
        string outputs,
        string more = "trainer: { epochs: 20 }"
    )
    {
        var file = silo.Scratch("compared.yaml");
        await File.WriteAllTextAsync(
            file,
            $"{{ model: compared, dataset: compared, input_features: [{{ name: weight, type: number }}], output_features: [{outputs}], {more} }}",
            Token
        );
        return (await silo.Oml("train", file, "--follow", "--json"))
            .Done()
            .Json.GetProperty("evaluations")
            .EnumerateArray()
            .Single(evaluation => evaluation.GetProperty("split").GetString() == "test")
            .GetProperty("metrics");
    }

    private async Task<OmlRun> SubmitAsync(string kind, string document, params string[] more)
    {
        var file = silo.Scratch("comparison.yaml");
        await File.WriteAllTextAsync(file, document, Token);
        return await silo.Oml(["task", "create", kind, file, "--follow", .. more]);
    }
}
