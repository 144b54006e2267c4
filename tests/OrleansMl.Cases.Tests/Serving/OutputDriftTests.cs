using System.Globalization;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Cases.Tests.Serving;

/// <summary>The training rows themselves show no output drift, and other rows do.</summary>
public sealed class OutputDriftTests(CasesSilo silo)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_target_of_0_and_1_does_not_drift_on_its_training_rows()
    {
        const string Case = "projects/14-drift-of-01-output/";
        (await silo.Oml("dataset", "import", "c14", CasesSilo.File(Case + "t.csv"))).Done();
        var config = await File.ReadAllTextAsync(
            CasesSilo.File("projects/04-leak-not-told/train.yaml"),
            Token
        );
        await TrainAsync("c14-complained", config.Replace("c4", "c14", StringComparison.Ordinal));

        var outputs = await WatchAsync(
            "c14-complained",
            await File.ReadAllTextAsync(CasesSilo.File(Case + "req.json"), Token)
        );

        Assert.InRange(Assert.Single(outputs).Measures[WatchMeasure.Psi], 0, 0.02);
    }

    [Fact]
    public async Task Weak_models_with_every_kind_of_output_drift_only_when_their_inputs_do()
    {
        var random = new Random(3);
        double[] inputs =
        [
            .. Enumerable.Range(0, 1_000).Select(_ => Math.Round(random.NextDouble(), 3)),
        ];
        var table = new StringBuilder("x,flag,answer,word,size,amount\n");
        foreach (var x in inputs)
            table.Append(
                CultureInfo.InvariantCulture,
                $"{x},{(Draw(x) ? 1 : 0)},{(Draw(x) ? "yes" : "no")},{(Draw(x) ? "yes" : "no")},{(Draw(x) ? "large" : $"small{random.Next(2)}")},{x + (3 * random.NextDouble()):0.000}\n"
            );
        await File.WriteAllTextAsync(silo.Scratch("drift.csv"), table.ToString(), Token);
        (
            await silo.Oml(
                "dataset",
                "import",
                "drift",
                silo.Scratch("drift.csv"),
                "--validation",
                "0",
                "--test",
                "0"
            )
        ).Done();

        var results = await Task.WhenAll(
            RunAsync(
                "drift-trees",
                "model_type: trees, trees: { num_iterations: 30, num_leaves: 2 }",
                inputs
            ),
            RunAsync("drift-linear", "trainer: { optimizer: { type: newton } }", inputs),
            RunAsync(
                "drift-shifted",
                "trainer: { optimizer: { type: newton } }",
                [.. inputs.Select(x => x + 0.5)]
            )
        );

        Assert.All(results, outputs => Assert.Equal(5, outputs.Count));
        Assert.All(results[0].Concat(results[1]), output =>
            Assert.InRange(output.Measures[WatchMeasure.Psi], 0, 0.001)
        );
        Assert.All(results[2], output =>
            Assert.InRange(output.Measures[WatchMeasure.Psi], 0.2, 100)
        );

        bool Draw(double x) => random.NextDouble() < 0.7 * x;
    }

    private async Task<List<FeatureReport>> RunAsync(string model, string kind, double[] inputs)
    {
        await TrainAsync(
            model,
            $$"""
            { model: {{model}}, dataset: drift, input_features: [{ name: x, type: number }], {{kind}},
              output_features: [{ name: flag, type: binary, threshold: 0.3 }, { name: answer, type: binary }, { name: word, type: category },
                { name: size, type: category }, { name: amount, type: number }] }
            """
        );
        return await WatchAsync(
            model,
            JsonSerializer.Serialize(new { instances = inputs.Select(x => new { x }) })
        );
    }

    private async Task TrainAsync(string model, string config)
    {
        var file = silo.Scratch($"{model}.yaml");
        await File.WriteAllTextAsync(file, config, Token);
        (await silo.Oml("train", file, "--follow")).Done();
    }

    /// <summary>Monitors a model, sends the request until it was counted, and returns the outputs that have a reference.</summary>
    private async Task<List<FeatureReport>> WatchAsync(string model, string request)
    {
        using var policy = await silo.Http.PutAsJsonAsync(
            $"api/v1/models/{model}/serving",
            new { policy = new { watch = new { } } },
            Token
        );
        policy.EnsureSuccessStatusCode();
        for (var attempt = 0; ; attempt++)
        {
            using var body = new StringContent(request, Encoding.UTF8, "application/json");
            using var response = await silo.Http.PostAsync(
                $"api/v1/models/{model}/predict",
                body,
                Token
            );
            response.EnsureSuccessStatusCode();
            var watch = await silo.Http.GetFromJsonAsync<WatchSnapshot>(
                $"api/v1/models/{model}/watch",
                ContractsJson.Options,
                Token
            );
            if (watch!.Versions is [{ Total.Rows: > 0 } version])
            {
                Assert.Empty(version.Problems);
                return
                [
                    .. version.Total.Features.Where(f =>
                        f.Output && f.Measures.ContainsKey(WatchMeasure.Psi)
                    ),
                ];
            }
            Assert.True(attempt < 120, "no request was counted");
            await Task.Delay(TimeSpan.FromMilliseconds(500), TimeProvider.System, Token);
        }
    }
}
