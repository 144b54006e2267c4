using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;

namespace OrleansMl.Engines.Onnx.Serving;

// Bulk work on a compute slot: this session preprocesses, and another engine runs the graph.
internal sealed partial class OnnxInferenceSession : IOffloadingSession
{
    /// <summary>The CPU's batches are sized for its caches. A GPU gets this many times as much, such as 32 photos.</summary>
    private const int OffloadedBatchScale = 8;

    public IReadOnlyList<InferenceTensor> RunOn(
        IGraphAccelerator device,
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs
    )
    {
        var wanted = outputs.Count == 0 ? _outputs : outputs;
        ObjectDisposedException.ThrowIf(!_gate.TryEnter(), this);
        try
        {
            CheckNames(inputs, wanted);
            return _rowsPerRun > 0
                ? RowByRowRun.Run(
                    inputs,
                    Describe(wanted),
                    Preprocess,
                    _rowsPerRun,
                    maxOutputBytes,
                    memory: null
                )
                : Preprocess(inputs);
        }
        finally
        {
            _gate.Exit();
        }

        InferenceTensor[] Preprocess(IReadOnlyList<InferenceTensor> rows) =>
            _preprocessor?.Run(rows, Describe(wanted), Offload, OffloadedBatchScale)
            ?? Offload(rows, wanted);

        InferenceTensor[] Offload(
            IReadOnlyList<InferenceTensor> tensors,
            IReadOnlyList<string> names
        ) => device.Run(tensors, names, () => RunGraph(tensors, names, memory: null));
    }
}
