using System.Diagnostics;
using System.Text.Json;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Engines.Torch.Tests.Native;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Tests.Graphs.Gradients;

/// <summary>Runs the training graphs of real exports in stock ONNX Runtime. Each is derived with another batch size and text length than it runs with.</summary>
[Collection<ExportedCasesUsers>]
public sealed class NetworkGradientTests(ExportedCases cases)
{
    private const int NodeUnavailable = 3;

    /// <summary>The parity cases, without two whose forward pass ONNX Runtime rejects.</summary>
    public static TheoryData<string> Cases =>
        [
            .. PyTorchParityTests
                .Cases.Select(row => row.Data)
                .Except(["signal/script/17", "llama/dynamo/23"]),
        ];

    [Theory]
    [MemberData(nameof(Cases))]
    public void Gradients_are_those_of_PyTorch(string name)
    {
        using var network = new ExportedCase(cases.FolderOf(name), CPU);
        var test = Prepare(network);

        var training = test.Differentiate();

        var error = GradientCase.AssertClose(
            Expected(network, test),
            GradientCase.Run(training, test.Values)
        );
        Assert.All(training.Graph.Node, node => Assert.Null(GraphSupport.FindObstacle(node)));
        TestContext.Current.TestOutputHelper?.WriteLine($"gradients {error:E1}");
    }

    [Theory]
    [InlineData("resnet18/unoptimized/20")]
    [InlineData("shufflenet/unoptimized/20")]
    [InlineData("densenet/script/17")]
    [InlineData("shared/script/17")]
    [InlineData("shared/dynamo/20")]
    public void Batch_statistics_and_tied_weights_train_as_in_the_interpreter(string name)
    {
        using var network = new ExportedCase(cases.FolderOf(name), CPU);
        var test = Prepare(network);

        (
            test with
            {
                Statistics = [.. network.Parameters.Keys.Except(test.Parameters)],
            }
        ).AssertMatchesInterpreter();
    }

    [Fact]
    public async Task Gradients_in_Chromium_are_those_of_PyTorch()
    {
        var path = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        Assert.SkipUnless(
            path.Any(folder => File.Exists(Path.Combine(folder, "chromium-headless-shell"))),
            "Install chromium-headless-shell."
        );
        string[] names =
        [
            "resnet18/unoptimized/20",
            "mobilenet_v3/dynamo/20",
            "unet/script/17",
            "lstm/script/17",
            "packed/script/17",
            "gru/script/17",
            "bert_lora/script/17",
            "llama/dynamo/20",
        ];
        var folders = Array.ConvertAll(names, cases.FolderOf);
        var package = await RunAsync(Path.Combine(RepositoryRoot.Path, "scripts", "node-env"), []);
        Array.ForEach(folders, WriteForBrowser);

        await RunAsync(
            "node",
            [
                Path.Combine(
                    RepositoryRoot.Path,
                    "tests/OrleansMl.Engines.Torch.Tests/Graphs/Gradients/run_in_browser.mjs"
                ),
                Path.Combine(package, "node_modules"),
                "0",
                .. folders,
            ]
        );

        Assert.All(folders, folder =>
        {
            using var network = new ExportedCase(folder, CPU);
            var expected = Expected(network, Prepare(network));
            var outputs = JsonSerializer.Deserialize<Dictionary<string, float[]>>(
                File.ReadAllText(Path.Combine(folder, "outputs.json"))
            )!;
            var error = GradientCase.AssertClose(
                expected,
                expected.ToDictionary(
                    pair => pair.Key,
                    pair => tensor(outputs[pair.Key]).reshape(pair.Value.shape)
                )
            );
            TestContext.Current.TestOutputHelper?.WriteLine($"gradients {error:E1}");
        });
    }

    private static GradientCase Prepare(ExportedCase network)
    {
        var inputs = network.Graph.Model.Graph.Input.Zip(network.Inputs).ToList();
        var values = network
            .Parameters.Concat(inputs.ToDictionary(pair => pair.First.Name, pair => pair.Second))
            .ToDictionary();
        var sample = inputs.ToDictionary(
            pair => pair.First.Name,
            pair =>
                (pair.First.Shape() is [_, -1] ? pair.Second.narrow(1, 0, 5) : pair.Second).narrow(
                    0,
                    0,
                    2
                )
        );
        values["seed0"] = network.Expected["seed"];
        sample["seed0"] = ones(network.Compiled.Run([.. sample.Values], training: false)[0].shape);

        var weights = network
            .Graph.Parameters.Where(parameter => parameter.StatisticOf is null)
            .ToList();
        var adapters = weights.FindAll(weight =>
            weight.Path.Contains("lora_", StringComparison.Ordinal)
        );
        if (adapters.Count > 0)
            weights.Except(adapters).ToList().ForEach(frozen => values.Remove(frozen.Name));

        return new(
            network.Graph.Model,
            values,
            [.. weights.Select(weight => weight.Name).Where(values.ContainsKey)]
        )
        {
            Sample = sample,
        };
    }

    private static Dictionary<string, Tensor> Expected(ExportedCase network, GradientCase test) =>
        network
            .Gradients.IntersectBy(test.Parameters, pair => pair.Key)
            .ToDictionary(pair => GraphGradients.GradientOf(pair.Key), pair => pair.Value);

    private static void WriteForBrowser(string folder)
    {
        using var network = new ExportedCase(folder, CPU);
        var test = Prepare(network);
        using var file = File.Create(Path.Combine(folder, "training.onnx"));
        test.Differentiate().Write(file);

        var inputs = test.Values.ToDictionary(
            pair => pair.Key,
            pair => new
            {
                type = pair.Value.is_floating_point() ? "float32" : "int64",
                dims = pair.Value.shape,
                data = pair.Value.detach().to(ScalarType.Float32).data<float>().ToArray(),
            }
        );
        File.WriteAllText(
            Path.Combine(folder, "case.json"),
            JsonSerializer.Serialize(new { inputs })
        );
    }

    private static async Task<string> RunAsync(string program, string[] arguments)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments)
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        await using var kill = cancellationToken.Register(() =>
            process.Kill(entireProcessTree: true)
        );
        var output = process.StandardOutput.ReadToEndAsync(cancellationToken);
        var errors = await process.StandardError.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);

        Assert.SkipWhen(process.ExitCode == NodeUnavailable, errors);
        Assert.True(process.ExitCode == 0, errors);
        return (await output).Trim();
    }
}
