using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Acceleration;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Serving.Pipelines;

namespace OrleansMl.Engines.Onnx.Serving.Acceleration;

/// <summary>Runs a graph on a GPU: one run at a time, in batches of the <see cref="PaddedSizes"/>.</summary>
/// <param name="maxRows">The most rows of one run; 0 runs each call as it is.</param>
internal sealed class AcceleratorRunner(
    OnnxAccelerator accelerator,
    InferenceSession session,
    IndexLimits indexes,
    int maxRows,
    long maxOutputBytes
)
{
    private readonly HashSet<string> _required = [.. session.InputNames];

    public OnnxAccelerator Device => accelerator;

    public int MaxRows => maxRows;

    /// <param name="inputs">The graph's own inputs.</param>
    /// <param name="outputs">The requested outputs.</param>
    /// <param name="run">Runs the graph.</param>
    public InferenceTensor[] Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<TensorSignature> outputs,
        Func<IReadOnlyList<InferenceTensor>, InferenceTensor[]> run
    )
    {
        foreach (var input in inputs)
            indexes.Check(input);

        return CountRows(inputs) switch
        {
            0 => RunExclusively(inputs, run),
            var rows when rows <= maxRows => RunPadded(inputs, run),
            _ => RowByRowRun.Run(
                inputs,
                outputs,
                slice => RunPadded(slice, run),
                maxRows,
                maxOutputBytes,
                memory: null
            ),
        };
    }

    /// <summary>Returns 0 if the call cannot be padded. An optional input replaces a weight, so it has no rows.</summary>
    private long CountRows(IReadOnlyList<InferenceTensor> inputs) =>
        maxRows > 0
        && inputs is [{ Shape: [var rows, ..] }, ..]
        && inputs.All(input =>
            input.Shape is [var own, ..] && own == rows && _required.Contains(input.Name)
        )
            ? rows
            : 0;

    private InferenceTensor[] RunPadded(
        IReadOnlyList<InferenceTensor> inputs,
        Func<IReadOnlyList<InferenceTensor>, InferenceTensor[]> run
    )
    {
        var rows = (int)inputs[0].Shape[0];
        var padded = PaddedSizes.RoundUp(rows, maxRows);
        if (padded == rows)
            return RunExclusively(inputs, run);

        // The padding repeats the last row, because a model may reject zeros.
        int[] positions = [.. Enumerable.Range(0, padded).Select(row => Math.Min(row, rows - 1))];
        var outputs = RunExclusively(
            [.. inputs.Select(input => TensorRows.Take(input, positions))],
            run
        );
        return TensorBatches.Split(outputs, [rows, padded - rows])[0];
    }

    private InferenceTensor[] RunExclusively(
        IReadOnlyList<InferenceTensor> inputs,
        Func<IReadOnlyList<InferenceTensor>, InferenceTensor[]> run
    )
    {
        lock (accelerator.RunGate)
            return run(inputs);
    }
}
