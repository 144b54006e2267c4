using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Jobs.Scoring;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets.Embeddings;

namespace OrleansMl.Engines.Torch.Inference;

/// <summary>
/// The serving engine decodes and tokenizes on the calling threads, and on a CPU slot it also runs the graph. A GPU takes one batch at
/// a time, while the other threads prepare theirs.
/// </summary>
internal sealed class BulkModel : IBulkModel
{
    private readonly ScoringModel _model;
    private readonly IReadOnlyList<string> _outputs;
    private readonly IInferenceSession _session;
    private readonly GpuGraph? _device;
    private readonly string? _obstacle;

    /// <param name="outputs">The outputs to compute; empty for all.</param>
    /// <param name="gpu">Runs batches on the slot's GPU; null on a CPU slot.</param>
    public BulkModel(
        IInferenceEngine engine,
        ScoringModel model,
        IReadOnlyList<string> outputs,
        MicroBatcher? gpu
    )
    {
        _model = model;
        _outputs = outputs;
        if (
            gpu is not null
            && InferenceGraph.TryRead(
                () => File.OpenRead(model.OnnxPath),
                model.Signature,
                outputs,
                out _obstacle
            )
                is { } graph
        )
            _device = new GpuGraph(graph, gpu);
        _session = engine.Load(model.OnnxPath, model.Signature);
    }

    /// <inheritdoc/>
    public string? Warning =>
        (_obstacle ?? _device?.Obstacle) is { } obstacle
            ? $"{_model.Version} ran on the CPU instead of the GPU, because {obstacle}."
            : null;

    /// <summary>Returns the loader of a job's frozen encoders.</summary>
    /// <param name="engine">The serving engine, which a job without encoders does not need.</param>
    /// <param name="openGpu">Opens the slot's GPU.</param>
    public static EncoderLoader LoaderOf(IInferenceEngine? engine, Func<MicroBatcher?> openGpu) =>
        (file, onGpu) =>
            new BulkModel(
                engine
                    ?? throw new InvalidOperationException(
                        "Frozen encoders need a reference engine."
                    ),
                new ScoringModel(file.Encoder.Version, file.Path, file.Encoder.Signature),
                [Encoders.Output],
                onGpu ? openGpu() : null
            );

    /// <inheritdoc/>
    public IReadOnlyList<InferenceTensor> Run(IReadOnlyList<InferenceTensor> inputs) =>
        _device is { Obstacle: null }
            ? ((IOffloadingSession)_session).RunOn(_device, inputs, _outputs)
            : _session.Run(inputs, _outputs);

    public void Dispose()
    {
        _session.Dispose();
        _device?.Dispose();
    }
}
