using System.Text.Json.Nodes;
using OrleansMl.Client.Models;
using OrleansMl.Engines.Onnx.Tests.Serving;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Comparisons;

/// <summary><c>better</c> requires a significant gain, and <c>no_regression</c> does not.</summary>
[Collection(nameof(ParcelsSilo))]
public sealed class PromotionConditionTests(ParcelsSilo silo)
{
    // The target is x + 1 or x - 1, and a version predicts x + bias. Version 1 is the champion, and version 2 is its copy.
    // Version 3 has a loss that is 4% lower, which is well within the noise. Only version 4 is significantly better.
    private static readonly float[] Biases = [1, 1, -0.98f, 0];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("better")]
    [InlineData(null)]
    public Task A_promote_task_rejects_an_equal_version_and_promotes_a_better_one(string? condition)
    {
        var model = $"task-{condition ?? "default"}";
        var key = condition is null ? "" : $"if: {condition}, ";
        return CheckAsync(model, PromoteAsync);

        async Task<JsonNode> PromoteAsync(int version)
        {
            var task = await silo.Client.Work.SubmitAsync(
                "promote",
                $"{{ model: {model}@{version}, {key}dataset: {model}-holdout, split: all }}",
                cancellationToken: Token
            );
            return await silo.GetResultAsync(task.Id);
        }
    }

    [Fact]
    public async Task A_stored_flow_rejects_an_equal_version_and_promotes_a_better_one()
    {
        var model = "flow-better";
        await silo.Client.Flows.SetAsync(
            model,
            $$"""
            parameters: { candidate: {{model}}@1 }
            steps:
              champion:
                do: promote
                with: { model: "${parameters.candidate}", if: better, dataset: {{model}}-holdout, split: all }
            """,
            cancellationToken: Token
        );

        await CheckAsync(model, RunAsync);

        async Task<JsonNode> RunAsync(int version)
        {
            var parameters = new Dictionary<string, string>
            {
                ["candidate"] = $"{model}@{version}",
            };
            var run = await silo.Client.Flows.RunAsync(
                model,
                new() { Parameters = parameters },
                cancellationToken: Token
            );
            return (await silo.GetResultAsync(run.Job!))["steps"]![0]!["result"]!;
        }
    }

    [Fact]
    public async Task No_regression_promotes_an_equal_version_and_rejects_a_worse_one()
    {
        const string Model = "no-regression";
        await RegisterAsync(Model);

        Assert.True(await PromoteAsync(2));
        Assert.True(await PromoteAsync(4));
        Assert.False(await PromoteAsync(3));

        async Task<bool> PromoteAsync(int version)
        {
            var task = await silo.Client.Work.SubmitAsync(
                "promote",
                $"{{ model: {Model}@{version}, if: no_regression, dataset: {Model}-holdout, split: all }}",
                cancellationToken: Token
            );
            return (bool)(await silo.GetResultAsync(task.Id))["isPromoted"]!;
        }
    }

    private async Task CheckAsync(string model, Func<int, Task<JsonNode>> promote)
    {
        await RegisterAsync(model);

        Assert.Equal((false, 1), await TryAsync(2));
        Assert.Equal((false, 1), await TryAsync(3));
        Assert.Equal((true, 4), await TryAsync(4));

        async Task<(bool IsPromoted, int Champion)> TryAsync(int version)
        {
            var result = await promote(version);
            TestContext.Current.TestOutputHelper!.WriteLine($"{result["reason"]}");
            var after = await silo.Client.Models.GetAsync(model, Token);
            return ((bool)result["isPromoted"]!, after.Aliases["champion"]);
        }
    }

    /// <summary>Imports the versions instead of training them, so that no change to training can alter their losses.</summary>
    private async Task RegisterAsync(string model)
    {
        var rows = Enumerable.Range(0, 200).Select(x => $"{x},{x + (x % 2 == 0 ? 1 : -1)}");
        await silo.ImportAsync($"{model}-holdout", ["x,y", .. rows]);

        foreach (var bias in Biases)
        {
            var file = silo.PathOf($"{model}.onnx");
            var graph = OnnxBytes.Graph(
                OnnxBytes.Node("Add", ["x", "bias"], ["y"]),
                OnnxBytes.Constant("bias", OnnxBytes.Float, [1], OnnxBytes.Raw(bias)),
                OnnxBytes.Input("x", OnnxBytes.Float, "rows", 1),
                OnnxBytes.Output("y", OnnxBytes.Float, "rows", 1)
            );
            await File.WriteAllBytesAsync(file, OnnxBytes.Model(graph), Token);
            await silo.Client.Models.ImportAsync(
                model,
                file,
                new ModelImportOptions { Target = "y" },
                cancellationToken: Token
            );
        }
        await silo.Client.Models.MoveAliasAsync(model, "champion", 1, cancellationToken: Token);
    }
}
