using OrleansMl.Contracts;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Reports.Gradients;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Reports;

/// <summary>Loads a version's ONNX graph for an analysis, which must fit into memory and explain the model that is served.</summary>
/// <param name="graph">The plan, with some of the served predictions.</param>
/// <param name="source">The version's file.</param>
/// <param name="budget">The worker's memory.</param>
/// <param name="device">The slot's device.</param>
internal sealed class GraphLoader(
    AnalyzedGraph graph,
    TrainableGraph source,
    MemoryBudget budget,
    torch.Device device
)
{
    /// <summary>Larger batches are no faster, and a small GPU might not hold them.</summary>
    private const long MaxBatchBytes = 512L << 20;

    /// <summary>The largest difference, as a fraction of the largest prediction. The interpreter computes in FP32 even if the file does not.</summary>
    private double Tolerance => source.WasHalfPrecision ? 3e-2 : 1e-3;

    private long WeightBytes =>
        sizeof(float)
        * source
            .ParametersOf([graph.Plan.Graph!.Heads[0].Readout.Tensor])
            .Sum(parameter => parameter.Elements());

    /// <summary>Loads the model. All of its weights are constants.</summary>
    /// <exception cref="InvalidInputException">The graph is malformed, or its weights do not fit.</exception>
    public GraphModel Load() =>
        WeightBytes <= budget.AvailableBytes
            ? GraphModel.Create(graph.Plan, source, seed: 0, device)
            : throw new InvalidInputException(
                $"the model's weights take {ByteSize.Format(WeightBytes)}, which does not fit within {budget}"
            );

    /// <summary>Compares the model with the serving engine, and returns the most rows that one backward pass may have.</summary>
    /// <param name="model">The result of <see cref="Load"/>.</param>
    /// <param name="rows">The graph's rows, encoded for its plan.</param>
    /// <exception cref="InvalidInputException">The predictions differ, or not even one row fits.</exception>
    public int Check(GraphModel model, SplitTable rows)
    {
        using var scope = torch.NewDisposeScope();
        using var assembler = new BatchAssembler(rows, graph.Plan);
        var batch = assembler.Assemble([.. Enumerable.Range(0, rows.Rows)]).To(device);

        // A backward pass needs about as much again for the gradients of what the forward pass kept.
        var perRow = Math.Max(1, 2 * model.MeasureInputGradientBytes(batch));
        var available = budget.AvailableBytes - WeightBytes;
        if (perRow > available)
            throw new InvalidInputException(
                $"the gradients of one row need about {ByteSize.Format(perRow)} in addition to {ByteSize.Format(WeightBytes)} of weights, which does not fit within {budget}"
            );

        Compare(model, batch);
        return (int)Math.Max(1, Math.Min(MaxBatchBytes, available / 2) / perRow);
    }

    private void Compare(GraphModel model, Batch batch)
    {
        using var noGradient = torch.no_grad();
        var head = graph.Plan.Heads[0];
        var raw = model.Forward(batch, training: false)[0].cpu().to(torch.ScalarType.Float64);
        var predicted = head.Type switch
        {
            FeatureType.Category => raw.softmax(1),
            FeatureType.Binary => torch.cat([(-raw).sigmoid(), raw.sigmoid()], 1),
            _ => (raw * head.TargetScale) + (head.TargetShift + (head.TargetOffset ?? 0)),
        };

        var served = graph.Served.Probabilities ?? graph.Served.Values;
        var allowed = Tolerance * Math.Max(served.Max(Math.Abs), Tolerance);
        foreach (
            var (expected, actual) in served.Zip(predicted.contiguous().data<double>().ToArray())
        )
        {
            if (!(Math.Abs(expected - actual) <= allowed))
                throw new InvalidInputException(
                    $"the gradients would not describe the served model, because the training engine predicts {actual:G4} where ONNX Runtime predicts {expected:G4}"
                );
        }
    }
}
