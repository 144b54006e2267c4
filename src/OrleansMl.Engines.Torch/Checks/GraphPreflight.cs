using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Graphs;
using OrleansMl.Engines.Torch.Graphs.Memory;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Checks;

/// <summary>Checks an imported graph before the first step: it must fit into memory, and the interpreter must compute what ONNX Runtime does.</summary>
/// <param name="job">The attempt.</param>
/// <param name="plan">Its plan, which has a graph.</param>
/// <param name="budget">The worker's memory.</param>
/// <param name="device">The slot's device.</param>
/// <param name="encoded">The input whose pretrained encoder is checked; null for the graph of the start version.</param>
internal sealed class GraphPreflight(
    TrainingJob job,
    TrainingPlan plan,
    MemoryBudget budget,
    torch.Device device,
    InputPlan? encoded
)
{
    /// <summary>The largest difference, as a fraction of the largest value of a tensor.</summary>
    private const double Tolerance = 1e-3;

    /// <summary>A trained weight has a gradient and two moments, and a checkpoint copies the weight and the moments.</summary>
    private const int ExtraCopies = 6;

    private readonly TrainableGraph _source = encoded is null
        ? plan.Continuation!.Start.Graph!.Source
        : EncoderNetwork.SourceOf(plan, encoded);

    private ModelPlan Model => encoded?.Tuning ?? plan.Model;

    private GraphPlan Graph => Model.Graph!;

    private string Version => encoded?.FindEncoder()!.Version ?? plan.Continuation!.Start.Version;

    /// <summary>The notes about the slot.</summary>
    public IEnumerable<string> Notes
    {
        get
        {
            if (
                plan.Trainer.Precision is TrainingPrecision.Bf16
                && !MixedPrecision.IsSupported(device)
            )
                yield return $"The device {job.Device} has no bfloat16 arithmetic, so the model was trained in FP32.";
            if (IsRounded)
                yield return $"Training steps used {MatrixElements.Sum():N0} frozen weights in bfloat16. The scores and the version use the original weights.";
            if (!plan.Trainer.GradientCheckpointing && GraphModel.Recomputes(plan.Trainer, device))
                yield return "Gradient checkpointing was turned on, because steps in FP32 would otherwise keep an FP32 copy of each frozen weight.";
        }
    }

    /// <summary>The warning that padding changes the results, once <see cref="CheckRows"/> has found that.</summary>
    public string? PaddingWarning { get; private set; }

    /// <summary>The bytes of the graph's weights in FP32, as ONNX Runtime holds them during the check.</summary>
    public long FileBytes => sizeof(float) * Weights.Sum(weight => weight.Elements());

    private IReadOnlyList<GraphParameter> Weights =>
        field ??= _source.ParametersOf([.. Graph.Readouts().Select(readout => readout.Tensor)]);

    private bool IsRounded => plan.Trainer.FrozenWeights is TrainingPrecision.Bf16;

    private List<long> MatrixElements
    {
        get
        {
            var names = FrozenMatrices.Of(_source, Graph.Weights.Select(weight => weight.Name));
            return
            [
                .. Weights
                    .Where(weight => names.Contains(weight.Name))
                    .Select(weight => weight.Elements()),
            ];
        }
    }

    // Evaluation reads one rounded matrix at a time in FP32.
    private long WeightBytes =>
        FileBytes
        + (sizeof(float) * ExtraCopies * ParameterCount.Of(plan.Model))
        + (
            IsRounded
                ? (sizeof(float) * MatrixElements.DefaultIfEmpty().Max())
                    - (sizeof(ushort) * MatrixElements.Sum())
                : 0
        );

    /// <summary>Returns a check for each graph that a plan runs. The device is opened only if there is one.</summary>
    public static List<GraphPreflight> For(
        TrainingJob job,
        TrainingPlan plan,
        MemoryBudget budget,
        Func<torch.Device> device
    ) =>
        plan.Model.Graph is not null
            ? [new(job, plan, budget, device(), encoded: null)]
            :
            [
                .. plan
                    .Model.Inputs.Where(input => input.Tuning is not null)
                    .Select(input => new GraphPreflight(job, plan, budget, device(), input)),
            ];

    /// <summary>Checks the memory for the weights, without loading them.</summary>
    /// <exception cref="InvalidInputException">They do not fit.</exception>
    public void CheckWeights()
    {
        if (WeightBytes > budget.AvailableBytes)
            throw new InvalidInputException(
                $"Training {Version} needs about {ByteSize.Format(WeightBytes)} for its weights, gradients, optimizer state and checkpoints, which does not fit within {budget}. Train fewer parameters with 'lora' or start_from.rates, or raise the limit."
            );
        if (FileBytes > budget.AvailableBytes)
            throw new InvalidInputException(
                $"Checking {Version} before the first step needs about {ByteSize.Format(FileBytes)} for its weights in FP32, which does not fit within {budget}. Raise the limit."
            );
    }

    /// <summary>Runs some rows through the interpreter and through the reference.</summary>
    /// <param name="tables">Supplies the rows, as a batch and as a request.</param>
    /// <param name="reference">ONNX Runtime.</param>
    /// <exception cref="InvalidInputException">The results differ, rows affect each other, or a batch does not fit into memory.</exception>
    public void CheckRows(TrainingTables tables, IInferenceEngine reference)
    {
        if (encoded is not null)
            tables = tables with
            {
                RawInputs =
                [
                    tables.RawInputs.First(input => input.Name == encoded.Name) with
                    {
                        Name = Graph.Inputs[0].Tensor.Name,
                    },
                ],
                RawSplit = tables.RawSplit with
                {
                    Features = [tables.RawSplit.Features[InputGroup.IndexOf(plan.Model, encoded)]],
                    Targets = [],
                },
            };

        var interpreted = Interpret(tables);
        FreedMemory.Release(FileBytes);
        var path = Path.Combine(job.ScratchDirectory, "reference.onnx");
        try
        {
            var (outputs, signature) = WriteReference(path);
            using var session = reference.LoadForOneRun(path, signature);
            var served = session
                .Run(
                    Graph.Inputs[0].IsEncoded() ? EncodedInputs(tables) : tables.RawInputs,
                    [.. outputs.Distinct()]
                )
                .ToDictionary(output => output.Name);
            foreach (var (i, readout) in Graph.Readouts().Index())
            {
                if (
                    FindDifference(
                        MemoryMarshal.Cast<byte, float>(served[outputs[i]].Data.Span),
                        interpreted[i]
                    ) is
                    { } difference
                )
                    throw new InvalidInputException(
                        $"The training engine and ONNX Runtime compute different values for the graph's tensor '{readout.Tensor}' ({difference}), so the model was not trained. Please report this error and include the ONNX file."
                    );
            }
        }
        finally
        {
            File.Delete(path);
            FreedMemory.Release(FileBytes);
        }
    }

    private (IReadOnlyList<string> Outputs, ModelSignature Signature) WriteReference(string path)
    {
        using var file = File.Create(path);
        if (Graph.Objective is null)
        {
            var outputs = GraphExporter.WriteTrunk(_source, Graph, file);
            return (outputs, SignatureOf(outputs));
        }

        var (model, signature) = ObjectiveScoring.Of(_source, Graph);
        model.Write(file);
        return ([signature.Outputs[0].Name], signature);
    }

    private List<InferenceTensor> EncodedInputs(TrainingTables tables)
    {
        using var scope = torch.NewDisposeScope();
        using var assembler = new BatchAssembler(tables.RawSplit, Model);
        var batch = assembler.Assemble([.. Enumerable.Range(0, (int)tables.RawInputs[0].Shape[0])]);

        return
        [
            .. Graph
                .Inputs[0]
                .TensorNames()
                .Zip(GraphFeed.Of(Model, batch), (name, tensor) =>
                    ObjectiveGolden.ToTensor(name, tensor)
                ),
        ];
    }

    private static string? FindDifference(ReadOnlySpan<float> expected, ReadOnlySpan<float> actual)
    {
        if (expected.Length != actual.Length)
            return $"expected {expected.Length:N0} values, got {actual.Length:N0}";

        var largest = expected.ToArray().Max(Math.Abs);
        for (var i = 0; i < expected.Length; i++)
        {
            if (!(Math.Abs(expected[i] - actual[i]) <= Tolerance * Math.Max(largest, Tolerance)))
                return $"expected {expected[i]}, got {actual[i]}";
        }
        return null;
    }

    private static float[] Floats(torch.Tensor tensor) =>
        MemoryMarshal.Cast<byte, float>(tensor.cpu().contiguous().bytes).ToArray();

    /// <summary>Returns the values of each readout. The model is freed before the reference is loaded.</summary>
    private float[][] Interpret(TrainingTables tables)
    {
        using var model = GraphModel.Create(
            Model,
            _source,
            plan.Trainer.Seed,
            device,
            plan.Trainer
        );
        using var assembler = new BatchAssembler(tables.RawSplit, Model);
        using var scope = torch.NewDisposeScope();
        var batch = assembler
            .Assemble([.. Enumerable.Range(0, (int)tables.RawInputs[0].Shape[0])])
            .To(device);

        // The reference graph holds zeros for a task's new head.
        foreach (
            var parameter in model.Parameters.All.Skip(
                Graph.Objective is null ? int.MaxValue : Graph.AllWeights().Count()
            )
        )
            parameter.Set(new float[parameter.Spec.Elements]);

        CheckActivations(model, PaddedBatches.PadToLongest(Model, batch));
        PaddingWarning = PaddingCheck.Run(model, tables.Train, device, (alone, padded) =>
            FindDifference(Floats(alone), Floats(padded))
        );

        using var noGradient = torch.no_grad();
        var together = model.Combine(batch, training: false);
        if (!Array.TrueForAll(Floats(together), float.IsFinite))
            throw new InvalidInputException(
                $"{Version} returns NaN or infinity for some of the first rows, even before training. Check that the columns hold what the model expects."
            );

        var last = batch.Rows - 1;
        if (
            Graph.Objective?.IsBatchLevel != true
            && FindDifference(
                Floats(model.Combine(batch.Slice(last, 1), training: false)),
                Floats(together.narrow(0, last, 1))
            )
                is { } difference
        )
            throw new InvalidInputException(
                $"The graph's result for a row depends on the other rows of its batch ({difference}). Its inputs must have the batch as their first dimension, as with batch_first=True in PyTorch.{(Graph.Objective is null ? "" : " If the loss compares the rows of a batch, return its mean as a scalar.")}"
            );

        return
        [
            .. together
                .split([.. Graph.Readouts().Select(readout => (long)readout.Width)], 1)
                .Select(Floats),
        ];
    }

    // A GPU falls back to micro-batches, and private training runs one row at a time.
    private void CheckActivations(GraphModel model, Batch batch)
    {
        if (device.type != DeviceType.CPU || plan.Privacy is not null)
            return;

        var perRow = Math.Max(1, model.MeasureActivationBytes(batch));
        var fitting = (budget.AvailableBytes - WeightBytes) / perRow;
        if (fitting < plan.Trainer.BatchSize)
            throw new InvalidInputException(
                $"A batch of {plan.Trainer.BatchSize:N0} rows needs about {ByteSize.Format(perRow * plan.Trainer.BatchSize)} for its activations, beside {ByteSize.Format(WeightBytes)} for the weights. That does not fit within {budget}. {(fitting > 0 ? $"Set trainer.batch_size to {fitting:N0} or less" : "Freeze the first layers")}{(GraphModel.Recomputes(plan.Trainer, device) ? "" : ", set trainer.gradient_checkpointing")}, or raise the limit."
            );
    }

    private ModelSignature SignatureOf(IEnumerable<string> outputs) =>
        new()
        {
            Inputs = [.. Graph.Inputs.Select(input => input.Tensor)],
            Outputs =
            [
                .. outputs
                    .Distinct()
                    .Select(name => new TensorSignature
                    {
                        Name = name,
                        Datatype = "FP32",
                        Shape = [-1, -1],
                    }),
            ],
            RowByRow = Graph.IsRowByRow,
        };
}
