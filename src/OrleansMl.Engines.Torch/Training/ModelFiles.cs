using System.Runtime.InteropServices;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Checks;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Updates.Safetensors;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Writes a finished run's files: the ONNX model, the weights, and the golden sample that verifies the export.</summary>
internal sealed class ModelFiles(string folder, Func<FrozenEncoder, EncoderFile>? encoders = null)
{
    /// <summary>The minimum margin between classes for a golden label. Below it, rounding may pick either.</summary>
    private const float SmallestMargin = 1e-3f;

    /// <summary>The exported model.</summary>
    public string OnnxPath { get; } = Path.Combine(folder, "model.onnx");

    /// <summary>The trained arrays.</summary>
    public string WeightsPath { get; } = Path.Combine(folder, "weights.safetensors");

    /// <summary>Raw inputs and the network's outputs.</summary>
    public string GoldenPath { get; } = Path.Combine(folder, "golden.json");

    /// <summary>The out-of-fold predictions of a cross-validated run.</summary>
    public string HeldOutPath { get; } = Path.Combine(folder, "held-out.safetensors");

    /// <summary>The judged fit's predictions and the carried statistics of a run with a refit.</summary>
    public string JudgedPath { get; } = Path.Combine(folder, "judged.safetensors");

    /// <summary>Returns predictions as the tensors that the model would serve.</summary>
    public static List<InferenceTensor> ToServed(
        ModelPlan plan,
        IReadOnlyList<HeadPrediction> predictions
    ) => Outputs(plan, predictions, omitsTies: false);

    /// <summary>Writes a network's ONNX model, weights and golden sample.</summary>
    /// <param name="tables">Where the golden rows come from.</param>
    /// <param name="batcher">Runs the network on its device.</param>
    /// <param name="kept">Extra arrays and their metadata to store with the weights.</param>
    public void Write(
        TrainableModel network,
        TrainingTables tables,
        MicroBatcher batcher,
        (IEnumerable<SafetensorsTensor> Arrays, KeyValuePair<string, string> About)? kept = null
    )
    {
        if (network.Plan.Graph?.Objective is not null)
        {
            var trained = network.Export();
            Write([trained], ObjectiveGolden.Of(trained, tables), kept);
            return;
        }

        using var scope = torch.NewDisposeScope();
        using var noGradient = torch.no_grad();
        using var assembler = new BatchAssembler(tables.RawSplit, network.Plan);
        var rows = Enumerable.Range(0, (int)tables.RawInputs[0].Shape[0]).ToArray();
        var outputs = batcher.Infer(assembler.Assemble(rows).To(batcher.Device), network.Predict);
        Write(
            [network.Export()],
            tables.RawInputs,
            HeadPrediction.Of(network.Plan.Heads, outputs),
            kept
        );
    }

    /// <summary>Writes the ONNX model, weights and golden sample of a single model or an ensemble.</summary>
    /// <param name="models">The trained models, which share inputs and outputs.</param>
    /// <param name="inputs">The raw inputs of the golden rows.</param>
    /// <param name="predictions">The predictions for those rows, one per head.</param>
    /// <param name="kept">Extra arrays and their metadata to store with the weights.</param>
    public void Write(
        IReadOnlyList<TrainedModelParameters> models,
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<HeadPrediction> predictions,
        (IEnumerable<SafetensorsTensor> Arrays, KeyValuePair<string, string> About)? kept = null
    ) =>
        Write(
            models,
            new GoldenSample(inputs, Outputs(models[0].Plan, predictions, omitsTies: true)),
            kept
        );

    /// <summary>Writes the ONNX model and the weights of one or more models, with a given golden sample.</summary>
    public void Write(
        IReadOnlyList<TrainedModelParameters> models,
        GoldenSample golden,
        (IEnumerable<SafetensorsTensor> Arrays, KeyValuePair<string, string> About)? kept = null
    )
    {
        using (var stream = File.Create(OnnxPath))
            OnnxExporter.Write(models, stream, input =>
                input.FindEncoder() is { } encoder
                    ? GraphExporter.WithTunedWeights(encoders!(encoder).Read(), input, models[0])
                    : null
            );
        new SafetensorsFile(
            [
                .. models.SelectMany(
                    (model, i) => Arrays(model, TrainedModelParameters.PrefixOf(models, i))
                ),
                .. kept?.Arrays ?? [],
            ],
            new Dictionary<string, string>(kept is { } more ? [more.About] : [])
            {
                ["format"] = "pt",
            }
        ).Write(WeightsPath);
        File.WriteAllBytes(GoldenPath, golden.ToJson());
    }

    /// <summary>Writes what judges a model that has learned its held-out rows.</summary>
    /// <param name="judged">The judged fit's predictions.</param>
    /// <param name="models">The judged fit. It is left out if it would repeat a pretrained encoder.</param>
    /// <param name="carried">The statistics for the next update.</param>
    public void WriteJudged(
        JudgedPredictions judged,
        IReadOnlyList<TrainedModelParameters> models,
        IEnumerable<SafetensorsTensor> carried
    )
    {
        using var onnx = new MemoryStream();
        var inputs = models.SelectMany(model => model.Plan.Inputs);
        if (judged.Rows.Length > 0 && inputs.All(input => input.FindEncoder() is null))
            OnnxExporter.Write(models, onnx, _ => null);

        var (arrays, metadata) = (judged with { Model = onnx.ToArray() }).ToArrays(carried);
        new SafetensorsFile(arrays, metadata).Write(JudgedPath);
    }

    private static IEnumerable<SafetensorsTensor> Arrays(
        TrainedModelParameters model,
        string prefix
    ) =>
        model
            .Parameters.Select(array =>
                FloatBytes.TensorOf(prefix + array.Name, array.Shape, array.Values)
            )
            .Concat(
                model.Trees.SelectMany(trees =>
                    trees.Value.ToArrays(prefix + ParameterNames.Head(trees.Key))
                )
            );

    private static List<InferenceTensor> Outputs(
        ModelPlan plan,
        IReadOnlyList<HeadPrediction> predictions,
        bool omitsTies
    )
    {
        var signature = PlanSignature.Of(plan).Outputs.ToDictionary(output => output.Name);
        return
        [
            .. plan.Heads.SelectMany(
                (head, i) => Outputs(head, predictions[i], signature, omitsTies)
            ),
        ];
    }

    private static IEnumerable<InferenceTensor> Outputs(
        HeadPlan head,
        HeadPrediction prediction,
        Dictionary<string, TensorSignature> signature,
        bool omitsTies
    )
    {
        var numbers = signature[
            head.Type switch
            {
                FeatureType.Category => PlanSignature.ProbabilitiesOutput(head),
                FeatureType.Binary => PlanSignature.ProbabilityOutput(head),
                _ => head.Name,
            }
        ];
        var floats =
            numbers.Datatype == "FP64"
                ? MemoryMarshal
                    .AsBytes<double>(
                        Array.ConvertAll(prediction.Values, value =>
                            value + (head.TargetOffset ?? 0)
                        )
                    )
                    .ToArray()
                : MemoryMarshal.AsBytes(prediction.Values.AsSpan()).ToArray();
        switch (head.Type)
        {
            case FeatureType.Category:
                var rows = prediction.Classes.Length;
                yield return Tensor(numbers, [rows, head.Classes.Count], floats);
                var probabilities = prediction.Values.Chunk(head.Classes.Count).ToList();
                if (!omitsTies || probabilities.TrueForAll(row => IsClear(head, row)))
                    yield return Tensor(
                        signature[head.Name],
                        [rows],
                        [
                            .. probabilities.SelectMany(row =>
                                LabelBytes(head, head.Classes[head.ClassOf(row)])
                            ),
                        ]
                    );
                break;
            case FeatureType.Binary:
                yield return Tensor(numbers, [prediction.Values.Length], floats);
                var threshold = head.Threshold?.Value ?? BinaryMetrics.DefaultThreshold;
                if (
                    !omitsTies
                    || prediction.Values.All(p => Math.Abs(p - threshold) > SmallestMargin)
                )
                    yield return Tensor(
                        signature[head.Name],
                        [prediction.Values.Length],
                        [.. prediction.Values.Select(p => (byte)(p > threshold ? 1 : 0))]
                    );
                break;
            case FeatureType.Representation:
                var width = signature[head.Name].Shape[1];
                yield return Tensor(
                    signature[head.Name],
                    [prediction.Values.Length / width, width],
                    floats
                );
                break;
            default:
                yield return Tensor(
                    signature[head.Name],
                    [
                        prediction.Values.Length / head.TargetWidth(),
                        .. head.Shape.Select(length => (long)length),
                    ],
                    floats
                );
                break;
        }
    }

    private static bool IsClear(HeadPlan head, float[] probabilities)
    {
        if (head.Threshold is { } threshold)
            return Math.Abs(probabilities[threshold.PositiveIndex] - threshold.Value)
                > SmallestMargin;
        if (head.IsOrdered)
            return IsClearlyMiddle(probabilities);

        var best = probabilities.OrderDescending().Take(2).ToArray();
        return best[0] - best[1] > SmallestMargin;
    }

    private static bool IsClearlyMiddle(float[] probabilities)
    {
        var sum = 0f;
        foreach (var probability in probabilities)
        {
            sum += probability;
            var isClear = Math.Abs(sum - 0.5f) > SmallestMargin;
            if (!isClear)
                return false;
        }
        return true;
    }

    private static byte[] LabelBytes(HeadPlan head, string label) =>
        head.IntegerClasses
            ? BitConverter.GetBytes(long.Parse(label))
            : TensorValues.OfTexts(label);

    private static InferenceTensor Tensor(
        TensorSignature signature,
        IReadOnlyList<long> shape,
        byte[] data
    ) =>
        new()
        {
            Name = signature.Name,
            Datatype = signature.Datatype,
            Shape = shape,
            Data = data,
        };
}
