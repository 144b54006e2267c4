using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client;
using OrleansMl.Client.Models;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Onnx;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Benchmarks.Training;

/// <summary>
/// Compares the CPU time of predictions with LightGBM's C API on the same trees. Our side goes from raw columns to labels and
/// probabilities, while LightGBM gets encoded features and returns raw scores.
/// </summary>
internal static class TreePredictionPart
{
    private const string Dataset = "mixed";
    private const int TrainingRows = 20_000;
    private const int PredictedRows = 10_000;
    private const int BatchRows = 1_000;
    private const double Speedup = 4;
    private const double Tolerance = 1e-6;

    private static readonly TimeSpan RoundTime = TimeSpan.FromMilliseconds(200);

    public static async Task<List<BenchRow>> RunAsync(
        OrleansMlClient client,
        string folder,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var table = Path.Combine(folder, $"{Dataset}.csv");
        MixedTable.WriteCsv(
            table,
            MixedTable.Generate(options.Scaled(TrainingRows, min: 1_000), seed: 1)
        );
        await TreesBench.ImportAsync(client, Dataset, table, cancellationToken);

        List<BenchRow> results = [];
        foreach (var trees in new[] { 100, 500 })
        {
            var model = $"mixed-{trees}";
            var onnx = Path.Combine(folder, $"{model}.onnx");
            var weights = Path.ChangeExtension(onnx, "safetensors");
            await TreesBench.TrainAsync(
                client,
                Dataset,
                model,
                options.Scaled(trees, min: 2),
                seed: 0,
                cancellationToken
            );
            await client.Models.DownloadAsync(model, "1", ModelFile.Onnx, onnx, cancellationToken);
            await client.Models.DownloadAsync(
                model,
                "1",
                ModelFile.Weights,
                weights,
                cancellationToken
            );
            results.AddRange(Compare(onnx, weights, options));
        }
        return results;
    }

    private static IEnumerable<BenchRow> Compare(string onnx, string weights, BenchOptions options)
    {
        using var file = File.OpenRead(onnx);
        var plan = PlanFile.Find(file)!;
        var trees = HeadTrees.Read(
            SafetensorsFile.Read(weights).Get,
            ParameterNames.Head(MixedTable.Label)
        );
        using var library = new LightGbmPredictor(trees.Text, plan.Inputs.Count);
        using var services = new ServiceCollection()
            .AddLogging()
            .AddOnnxEngine()
            .BuildServiceProvider();
        using var session = services
            .GetRequiredService<IInferenceEngine>()
            .Load(onnx, PlanSignature.Of(plan));

        foreach (var size in new[] { 1, BatchRows })
        {
            MixedRow[][] batches =
            [
                .. MixedTable
                    .Generate(options.Scaled(PredictedRows / size) * size, seed: 2)
                    .Chunk(size),
            ];
            var inputs = Array.ConvertAll(batches, rows => ToTensors(session.Signature, rows));
            var features = Array.ConvertAll(batches, rows =>
                rows.SelectMany(row => Encode(plan, row)).ToArray()
            );
            var scores = new double[size];
            for (var batch = 0; batch < batches.Length; batch++)
            {
                library.Predict(features[batch], scores);
                var probabilities = session.Run(
                    inputs[batch],
                    [PlanSignature.ProbabilityOutput(plan.Heads[0])]
                )[0];
                CheckAgreement(probabilities, scores, trees.Begin[0]);
            }

            List<double> ours = [];
            List<double> peer = [];
            for (var round = 0; round < options.Rounds; round++)
            {
                ours.Add(
                    Time(batch => session.Run(inputs[batch], []), batches.Length, options) / size
                );
                peer.Add(
                    Time(batch => library.Predict(features[batch], scores), batches.Length, options)
                        / size
                );
            }
            yield return BenchRow.Against(
                $"{trees.Count} trees in calls of {size:N0}, against LightGBM's C API",
                "CPU µs per row",
                ours,
                peer,
                largerIsBetter: false,
                session.Engine.Fallback ?? "",
                limit: 1 / Speedup
            );
        }
    }

    /// <summary>Returns the CPU microseconds per batch, over whole passes.</summary>
    private static double Time(Action<int> predict, int batches, BenchOptions options)
    {
        var began = Environment.CpuUsage.TotalTime;
        for (var passes = 1; ; passes++)
        {
            for (var batch = 0; batch < batches; batch++)
                predict(batch);
            var spent = Environment.CpuUsage.TotalTime - began;
            if (spent >= RoundTime * options.Scale)
                return spent.TotalMicroseconds / passes / batches;
        }
    }

    private static void CheckAgreement(InferenceTensor output, double[] scores, double intercept)
    {
        var probabilities = MemoryMarshal.Cast<byte, float>(output.Data.Span);
        for (var row = 0; row < scores.Length; row++)
        {
            var expected = 1 / (1 + Math.Exp(-scores[row] - intercept));
            if (!(Math.Abs(probabilities[row] - expected) <= Tolerance))
                throw new InvalidOperationException(
                    $"Expected LightGBM's probability {expected}, got {probabilities[row]}."
                );
        }
    }

    /// <summary>Puts a call's values into one buffer, as LightGBM's are.</summary>
    private static InferenceTensor[] ToTensors(ModelSignature signature, MixedRow[] rows)
    {
        byte[][] columns = [.. signature.Inputs.Select((_, column) => ToBytes(rows, column))];
        var rest = columns.SelectMany(bytes => bytes).ToArray().AsMemory();
        long[] shape = [rows.Length, 1];
        var tensors = new InferenceTensor[columns.Length];
        foreach (var (column, input) in signature.Inputs.Index())
        {
            tensors[column] = new InferenceTensor
            {
                Name = input.Name,
                Datatype = input.Datatype,
                Shape = shape,
                Data = rest[..columns[column].Length],
            };
            rest = rest[columns[column].Length..];
        }
        return tensors;
    }

    private static byte[] ToBytes(MixedRow[] rows, int column) =>
        column < MixedTable.Numbers
            ? [.. rows.SelectMany(row => BitConverter.GetBytes(row.Numbers[column]))]
            : TensorValues.OfTexts(rows.Select(row => row.Categories[column - MixedTable.Numbers]));

    private static IEnumerable<float> Encode(ModelPlan plan, MixedRow row) =>
        plan.Inputs.Select(
            (input, column) =>
                input.Transform is CategoryTransform category
                    ? category.Values.ToList().IndexOf(row.Categories[column - MixedTable.Numbers])
                        + 1
                    : ((NumberTransform)input.Transform).Apply(row.Numbers[column])
        );
}
