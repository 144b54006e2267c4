using System.Globalization;
using System.Text.Json;
using OrleansMl.Benchmarks.Training;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Reports.Explanations;
using OrleansMl.Updates.Safetensors;
using TorchSharp;

namespace OrleansMl.Benchmarks.Reports;

/// <summary>Compares integrated gradients with Captum's, on the same weights and Fashion-MNIST test images.</summary>
internal static class GradientsPart
{
    private const int Steps = 50;

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var data = new FashionMnist(options.Data, 20_000, validate: true);
        return
        [
            await CompareAsync("mlp", data, options, folder, cancellationToken),
            await CompareAsync("cnn", data, options, folder, cancellationToken),
        ];
    }

    private static async Task<BenchRow> CompareAsync(
        string model,
        FashionMnist data,
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var steps = options.Scaled(600, min: options.IsSmokeTest ? 1 : 50);
        var config = TrainingModels.Config(model, $"epochs: 10, max_steps: {steps}");
        var weights = AttacksPart.Train(data, config, Path.Combine(folder, model));
        var plan = TrainingPlanner.Plan(config, data.Manifest).Model;
        var (classes, rows) = Explain(data, plan, weights, options.Scaled(32));
        var name = $"Integrated gradients, {model}: largest difference from Captum";
        if (
            await PythonPeer.FindProblemAsync(options, ["captum"], cancellationToken) is { } problem
        )
            return BenchRow.Skipped(name, problem);

        var ours = Path.Combine(folder, $"{model}.json");
        await File.WriteAllTextAsync(
            ours,
            JsonSerializer.Serialize(
                new
                {
                    classes,
                    integrated = rows.Select(row => row.Pixels),
                    saliency = rows.Select(row => row.Saliency),
                }
            ),
            cancellationToken
        );
        var image = (ImageTransform)plan.Inputs[0].Transform;
        var peer = await PythonPeer.RunAsync(
            options,
            "gradients_captum.py",
            [
                model,
                weights,
                options.Data,
                Text(image.Mean[0]),
                Text(image.Deviation[0]),
                $"{Steps}",
                ours,
            ],
            cancellationToken
        );

        var error = rows.Max(row => Math.Abs(row.Inputs.Sum() - (row.Score - row.Baseline)));
        return BenchRow.AtMost(name, "", peer.GetProperty("integrated").GetDouble(), 1e-4) with
        {
            Note =
                $"{rows.Count} images, {Steps} steps; largest completeness error {error:G3} against {peer.GetProperty("completeness").GetDouble():G3}; saliency differs by {peer.GetProperty("saliency").GetDouble():G2}",
        };
    }

    private static (int[] Classes, IReadOnlyList<GradientAttribution> Rows) Explain(
        FashionMnist data,
        ModelPlan plan,
        string weights,
        int rows
    )
    {
        torch.set_num_threads(1);
        var file = SafetensorsFile.Read(weights);
        using var parameters = NetworkParameters.Initialize(plan, seed: 0, torch.CPU);
        parameters.Set([
            .. parameters.All.Select(p => file.Get(p.Spec.Name).AsSingles().ToArray()),
        ]);

        var table = new TableLoader(data)
            .Load(plan, data.Manifest, ["memory"], CancellationToken.None)
            .Validation.First(rows);
        var labels = ((TargetColumn.Category)table.Targets[0]).Classes;
        int[] classes = [.. Enumerable.Range(0, rows).Select(row => labels[row][0])];
        var request = new GradientRequest
        {
            Rows = ReportRows.Empty,
            Background = ReportRows.Empty,
            Output = plan.Heads[0].Name,
            Classes = classes,
            Steps = Steps,
            Images = rows,
        };
        var analysis = new GradientAnalysis(new Network(plan, parameters), torch.CPU, () => { });
        return (classes, analysis.Run(request, table, table).Rows);
    }

    private static string Text(float value) => value.ToString("G9", CultureInfo.InvariantCulture);
}
