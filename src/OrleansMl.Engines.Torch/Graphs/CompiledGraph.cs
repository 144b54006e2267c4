using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Graphs;

/// <summary>Runs a part of an ONNX graph with LibTorch's operators, so that autograd can differentiate it. It is not thread-safe.</summary>
internal sealed class CompiledGraph : IDisposable
{
    private readonly GraphProgram _program;
    private readonly RunMode _mode;

    private readonly bool _mixedPrecision;

    private CompiledGraph(GraphProgram program, RunMode mode, bool mixedPrecision) =>
        (_program, _mode, _mixedPrecision) = (program, mode, mixedPrecision);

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
    /// <exception cref="InvalidInputException">The graph is malformed, or needs an unsupported operator.</exception>
    public static CompiledGraph Compile(
        OnnxModel model,
        IReadOnlyList<string> inputs,
        IReadOnlyList<string> outputs,
        IReadOnlyDictionary<string, torch.Tensor> parameters,
        torch.Device device,
        bool mixedPrecision = false
    )
    {
        var mode = new RunMode(model, device);
        try
        {
            var program = GraphCompiler.Compile(model.Graph, inputs, outputs, parameters, mode);
            return new CompiledGraph(program, mode, mixedPrecision);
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
        Run(
            inputs,
            _mode with
            {
                IsTraining = training,
                IsMixed = training && _mixedPrecision,
                IgnoresStops = !training && inputs.Any(input => input.requires_grad),
            }
        );

    /// <summary>Estimates the bytes that autograd keeps for one training pass. It changes neither statistics nor the random generator.</summary>
    /// <exception cref="InvalidInputException">An operator rejected its inputs. The message names the node.</exception>
    public long MeasureActivationBytes(IReadOnlyList<torch.Tensor> inputs)
    {
        using var scope = torch.NewDisposeScope();
        using var noGradient = torch.no_grad();
        var estimate = new ActivationEstimate();
        Run(inputs, _mode with { IsMixed = _mixedPrecision, Estimate = estimate });
        return estimate.Bytes;
    }

    public void Dispose() => _program.Dispose();

    private torch.Tensor[] Run(IReadOnlyList<torch.Tensor> inputs, RunMode mode)
    {
        GraphValue[] given = [.. inputs.Select(input => new GraphValue(input))];
        GraphValue[] results = [];
        try
        {
            results = _program.Run(given, mode);
            using var scope = torch.NewDisposeScope();
            return
            [
                .. results.Select(result =>
                    scope.MoveToOuter(result.On(mode.Device).Widened().alias())
                ),
            ];
        }
        finally
        {
            foreach (var value in given.Concat(results))
                value.Dispose();
        }
    }
}
