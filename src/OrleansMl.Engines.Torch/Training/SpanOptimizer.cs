using System.Numerics.Tensors;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Cpu;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>The CPU optimizer. Updates parameters in place and keeps its state in plain arrays.</summary>
internal sealed class SpanOptimizer : Optimizer
{
    private readonly Dictionary<string, float[][]> _state;
    private readonly FloatBuffer[] _weights;

    public SpanOptimizer(TrainerConfig trainer, NetworkParameters parameters)
        : base(trainer, parameters)
    {
        _weights = [.. Trained.Select(parameter => FloatBuffer.Of(parameter.Tensor))];
        _state = Slots.ToDictionary(
            slot => slot,
            _ => Trained.Select(parameter => new float[parameter.Spec.Elements]).ToArray()
        );
    }

    public override void Step(double rate, long number)
    {
        using var scope = torch.NewDisposeScope();
        var gradients = new FloatBuffer[Trained.Count];
        for (var i = 0; i < gradients.Length; i++)
        {
            if (Trained[i].Tensor.grad is not { } gradient)
                continue;
            gradients[i] = FloatBuffer.Of(
                gradient.is_contiguous() ? gradient : gradient.contiguous()
            );

            // The scope keeps the gradient's memory until the step ends.
            Trained[i].Tensor.grad = null;
        }
        Step(gradients, rate, number);
    }

    /// <summary>Clips the given gradients, which it may overwrite, and changes the parameters.</summary>
    /// <param name="gradients">One for each trained parameter; an empty one leaves its parameter as it is.</param>
    /// <param name="rate">The learning rate.</param>
    /// <param name="number">The step, from 1.</param>
    public void Step(ReadOnlySpan<FloatBuffer> gradients, double rate, long number)
    {
        var scale = Clip(gradients);
        var share = 1.0;
        var own = rate;
        var delay = 0L;
        var (penalty, shrink) = Decay(rate);
        var adam = AdamStep.At(Config, rate, number);
        for (var i = 0; i < gradients.Length; i++)
        {
            var gradient = gradients[i];
            if (gradient.IsEmpty)
                continue;
            if (Shares[i] != share || Delays[i] != delay)
            {
                share = Shares[i];
                own = rate * Shares[i];
                delay = Delays[i];
                (penalty, shrink) = Decay(own);
                adam = AdamStep.At(Config, own, Math.Max(1, number - delay));
            }
            if (scale != 1 && Config.Kind is OptimizerKind.Sgd)
                TensorPrimitives.Multiply(gradient.Span, scale, gradient.Span);

            var weights = _weights[i].Span;
            switch (Config.Kind)
            {
                case OptimizerKind.Sgd when Config.Momentum == 0:
                    UpdateKernels.Descend(weights, gradient.Span, (float)own, (float)penalty);
                    break;
                case OptimizerKind.Sgd:
                    UpdateKernels.DescendWithMomentum(
                        weights,
                        gradient.Span,
                        _state[Velocity][i],
                        (float)own,
                        (float)penalty,
                        (float)Config.Momentum,
                        Config.Nesterov
                    );
                    break;
                default:
                    UpdateKernels.Adam(
                        weights,
                        gradient.Span,
                        _state[FirstMoment][i],
                        _state[SecondMoment][i],
                        adam,
                        (float)penalty,
                        (float)shrink,
                        scale
                    );
                    break;
            }
        }
    }

    public override IReadOnlyList<float[]> Read(string slot) =>
        [.. _state[slot].Select(array => (float[])array.Clone())];

    public override IReadOnlyList<float[]> Peek(string slot) => _state[slot];

    public override void Write(string slot, IReadOnlyList<float[]> values)
    {
        foreach (var (array, value) in _state[slot].Zip(values))
            value.CopyTo(array, 0);
    }

    public override void Dispose() { }

    /// <summary>Clips the values, and returns the factor that clips the norm.</summary>
    private float Clip(ReadOnlySpan<FloatBuffer> gradients)
    {
        if (Trainer.GradientClipping?.Value is { } limit)
        {
            foreach (var gradient in gradients)
            {
                var values = gradient.Span;
                TensorPrimitives.Clamp(values, (float)-limit, (float)limit, values);
            }
        }
        if (Trainer.GradientClipping?.Norm is not { } largest)
            return 1;

        var sum = 0.0;
        foreach (var gradient in gradients)
            sum += UpdateKernels.SumOfSquares(gradient.Span);
        var norm = Math.Sqrt(sum);
        return norm <= largest ? 1 : (float)(largest / norm);
    }
}
