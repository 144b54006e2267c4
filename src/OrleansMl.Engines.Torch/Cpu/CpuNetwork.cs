using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>
/// Computes a network's training loss and gradients on one CPU thread without autograd, in memory that is allocated once.
/// It reads the network's own parameters, and its results equal LibTorch's up to rounding.
/// </summary>
internal sealed class CpuNetwork : IDisposable
{
    /// <summary>Larger networks are left to LibTorch, which frees activations during the backward pass.</summary>
    private const long MaxBytes = 256L << 20;

    /// <summary>Below this many multiply-adds in a batch's forward pass, several threads in LibTorch are no faster than one here.</summary>
    private const long MinParallelWork = 50_000_000;

    private readonly CpuLayerCompiler _compiler;
    private readonly CpuLayer[] _layers;
    private readonly CpuParameter[] _parameters;
    private readonly Activations[] _activations;
    private readonly CpuLoss[] _losses;
    private readonly FloatBuffer[] _gradients;
    private readonly FloatBuffer[] _outputs;
    private readonly int _maxRows;
    private bool _isDisposed;

    private CpuNetwork(CpuLayerCompiler compiler, CpuLoss[] losses, int maxRows)
    {
        _compiler = compiler;
        _losses = losses;
        _maxRows = maxRows;
        _layers = [.. compiler.Layers];
        _parameters = [.. compiler.Parameters];
        _activations = [.. _layers.Select(layer => layer.Output).Distinct()];
        _gradients = new FloatBuffer[_parameters.Length];
        _outputs = new FloatBuffer[losses.Length];
    }

    /// <summary>The last batch's gradient of each trained parameter; empty for a frozen one.</summary>
    public ReadOnlySpan<FloatBuffer> Gradients => _gradients;

    /// <summary>The last batch's output of each head.</summary>
    public ReadOnlySpan<FloatBuffer> Outputs => _outputs;

    /// <summary>Compiles a network. Returns null if a layer or loss has no kernel, or if LibTorch suits the network's size better.</summary>
    /// <param name="network">A network on the CPU.</param>
    /// <param name="maxRows">The rows of the largest batch.</param>
    /// <param name="threads">The threads that LibTorch would use.</param>
    /// <param name="presentClasses">For each head, the classes that its loss is restricted to; null: all.</param>
    public static CpuNetwork? TryCreate(
        Network network,
        int maxRows,
        int threads,
        IReadOnlyList<long[]?>? presentClasses = null
    )
    {
        var plan = network.Plan;
        if (plan.LearnsFromPairs() || plan.LooksUpWeights() || !CpuLayerCompiler.Supports(plan))
            return null;

        var compiler = new CpuLayerCompiler(network.Parameters, maxRows, MaxBytes);
        var trunk = compiler.Add(
            ParameterNames.Combiner,
            plan.Combiner,
            compiler.AddEncoders(plan)
        );
        var losses = new CpuLoss[plan.Heads.Count];
        for (var i = 0; i < losses.Length; i++)
        {
            var head = plan.Heads[i];
            var output = compiler.Add(ParameterNames.Head(head.Name), head.Layers, trunk);
            losses[i] = new CpuLoss(head, i, output, presentClasses?[i]);
        }

        var isParallel = threads > 1 && compiler.MultiplyAdds * maxRows >= MinParallelWork;
        if (!compiler.IsTooLarge && !isParallel)
            return new CpuNetwork(compiler, losses, maxRows);

        compiler.Dispose();
        return null;
    }

    /// <summary>Runs the forward and the backward pass, and returns the batch's loss.</summary>
    /// <param name="batch">A batch on the CPU.</param>
    /// <param name="seed">The seed for dropout, or null if the network has none.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public float Backward(Batch batch, long? seed)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(batch.Rows, _maxRows, nameof(batch));
        if (seed is { } value)
            _compiler.Masks.Seed(value);

        ResetParameterGradients();
        Forward(batch);

        var loss = 0.0;
        for (var i = 0; i < _losses.Length; i++)
        {
            loss += _losses[i].Backward(batch);
            _outputs[i] = _losses[i].Output.Values(batch.Rows).Buffer;
        }

        for (var i = _layers.Length - 1; i >= 0; i--)
        {
            if (_layers[i].NeedsGradient)
                _layers[i].Backward(batch);
        }
        return (float)loss;
    }

    /// <summary>Returns the last batch's gradient of a trained parameter; empty if it is frozen.</summary>
    public ReadOnlySpan<float> GradientOf(NetworkParameter parameter) =>
        _gradients[
            Array.FindIndex(_parameters, own => ReferenceEquals(own.Source, parameter))
        ].Span;

    public void Dispose()
    {
        _isDisposed = true;
        Array.Clear(_gradients);
        Array.Clear(_outputs);
        _compiler.Dispose();
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void ResetParameterGradients()
    {
        for (var i = 0; i < _parameters.Length; i++)
        {
            var parameter = _parameters[i];
            parameter.NeedsGradient = parameter.Source.Tensor.requires_grad;
            _gradients[i] = parameter.NeedsGradient ? parameter.Gradient : default;
            _gradients[i].Span.Clear();
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Forward(Batch batch)
    {
        foreach (var activations in _activations)
            activations.NeedsGradient = false;

        foreach (var layer in _layers)
        {
            layer.Forward(batch);
            layer.Output.NeedsGradient |= layer.NeedsGradient;
        }

        foreach (var activations in _activations)
        {
            if (activations.NeedsGradient)
                activations.Gradients(batch.Rows).Buffer.Span.Clear();
        }
    }
}
