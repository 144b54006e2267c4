using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Engines.Torch.Graphs.Memory;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Graphs;

/// <summary>Runs a part of an ONNX graph with LibTorch's operators, so that autograd can differentiate it. It is not thread-safe.</summary>
internal sealed class CompiledGraph : IDisposable
{
    private readonly GraphProgram _program;
    private readonly RunMode _mode;

    private readonly bool _mixedPrecision;
    private readonly Recomputation? _recomputation;
    private readonly SegmentedProgram? _segments;

    private CompiledGraph(
        GraphProgram program,
        RunMode mode,
        bool mixedPrecision,
        Recomputation? recomputation
    )
    {
        _program = program;
        _mode = mode;
        _mixedPrecision = mixedPrecision;
        _recomputation = recomputation;
        _segments = recomputation is null ? null : new SegmentedProgram(program);
    }

    /// <summary>Whether a training pass drops activations.</summary>
    public bool HasDropout => _program.HasDropout;

    /// <summary>The operators that run, in order, after folding and fusion.</summary>
    public IEnumerable<string> Operations => _program.Operations;

    /// <summary>Compiles the nodes between some tensors of a model's graph.</summary>
    /// <param name="inputs">The tensors that each run is given; graph inputs or intermediate tensors.</param>
    /// <param name="outputs">The tensors that each run returns.</param>
    /// <param name="parameters">The caller's tensors by initializer name, on <paramref name="device"/>. All other initializers are constants.</param>
    /// <param name="device">The device.</param>
    /// <param name="mixedPrecision">Whether training passes compute matrix products, convolutions and attention in BF16.</param>
    /// <param name="memory">How to save memory; null holds all constants and activations.</param>
    /// <exception cref="InvalidInputException">The graph is malformed, or needs an unsupported operator.</exception>
    public static CompiledGraph Compile(
        OnnxModel model,
        IReadOnlyList<string> inputs,
        IReadOnlyList<string> outputs,
        IReadOnlyDictionary<string, torch.Tensor> parameters,
        torch.Device device,
        bool mixedPrecision = false,
        GraphMemory? memory = null
    )
    {
        var mode = new RunMode(model, device);
        try
        {
            var program = GraphCompiler.Compile(
                model.Graph,
                inputs,
                outputs,
                parameters,
                mode,
                memory
            );
            return new CompiledGraph(program, mode, mixedPrecision, memory?.Recomputation);
        }
        catch (InvalidDataException error)
        {
            throw new InvalidInputException($"The model cannot be trained: {error.Message}", error);
        }
    }

    /// <summary>Computes the outputs, which belong to the caller's dispose scope.</summary>
    /// <param name="inputs">One tensor for each compiled input.</param>
    /// <param name="training">Whether dropout is active, and batch normalization that is not frozen uses and records batch statistics.</param>
    /// <exception cref="InvalidInputException">An operator rejected its inputs. The message names the node.</exception>
    public IReadOnlyList<torch.Tensor> Run(IReadOnlyList<torch.Tensor> inputs, bool training) =>
        RunParts([inputs], training)[0];

    /// <summary>Computes the outputs of several parts of a batch, whose shapes may differ. That is faster than running each.</summary>
    /// <exception cref="InvalidInputException">An operator rejected its inputs. The message names the node.</exception>
    public IReadOnlyList<torch.Tensor>[] RunParts(
        IReadOnlyList<IReadOnlyList<torch.Tensor>> parts,
        bool training
    )
    {
        var differentiatesInputs = parts[0].Any(input => input.requires_grad);
        var mode = _mode with
        {
            IsTraining = training,
            IsMixed = training && _mixedPrecision,
            IgnoresStops = !training && differentiatesInputs,
        };
        var recomputes =
            training
            && !differentiatesInputs
            && _recomputation is { IsOpen: true }
            && torch.is_grad_enabled();

        GraphValue[][] given = [.. parts.Select(Wrap)];
        GraphValue[][] results = [];
        try
        {
            results = recomputes
                ? _segments!.Run(given, mode, _recomputation!)
                : _program.RunParts(given, mode);
            using var scope = torch.NewDisposeScope();
            return
            [
                .. results.Select(part =>
                    Array.ConvertAll(part, result =>
                        scope.MoveToOuter(result.On(mode.Device).Widened().alias())
                    )
                ),
            ];
        }
        finally
        {
            Free(given.Concat(results).SelectMany(part => part));
        }
    }

    /// <summary>Estimates the bytes that autograd keeps for one training pass. It changes neither statistics nor the random generator.</summary>
    /// <exception cref="InvalidInputException">An operator rejected its inputs. The message names the node.</exception>
    public long MeasureActivationBytes(IReadOnlyList<torch.Tensor> inputs)
    {
        using var scope = torch.NewDisposeScope();
        using var noGradient = torch.no_grad();
        var given = Wrap(inputs);
        var mode = _mode with { IsMixed = _mixedPrecision };
        try
        {
            if (_segments is not null)
                return _segments.MeasureActivationBytes(given, mode);

            var estimate = new ActivationEstimate();
            Free(_program.Run(given, mode with { Estimate = estimate }));
            return estimate.Bytes;
        }
        finally
        {
            Free(given);
        }
    }

    public void Dispose()
    {
        _segments?.Dispose();
        _program.Dispose();
    }

    private static GraphValue[] Wrap(IReadOnlyList<torch.Tensor> inputs) =>
        [.. inputs.Select(input => new GraphValue(input))];

    private static void Free(IEnumerable<GraphValue> values)
    {
        foreach (var value in values)
            value.Dispose();
    }
}
