using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>One head's term of <see cref="Models.HeadLoss"/>, together with its gradient.</summary>
/// <param name="head">The head.</param>
/// <param name="index">Its position among the plan's heads.</param>
/// <param name="output">Its logits or values.</param>
/// <param name="present">The classes that the loss is restricted to; null: all.</param>
internal sealed unsafe class CpuLoss(HeadPlan head, int index, Activations output, long[]? present)
{
    /// <summary>Smaller probabilities count as 0. They change no weight, and would become slow subnormal numbers in the layers.</summary>
    private const float MinLogProbability = -40;

    private readonly int[] _classes = present is null
        ? [.. Enumerable.Range(0, output.Size)]
        : [.. present.Select(value => (int)value)];

    private readonly float[] _weights =
        head.ClassWeights.Count > 0
            ? [.. head.ClassWeights]
            : [.. Enumerable.Repeat(1f, Math.Max(2, output.Size))];

    private readonly float[] _exponentials = new float[output.Size];

    public Activations Output => output;

    /// <summary>Returns the weighted mean loss of a batch, and adds its gradient to the output's.</summary>
    public double Backward(Batch batch)
    {
        var soft = batch.Probabilities.ElementAtOrDefault(index) is { } tensor
            ? FloatBuffer.Of(tensor)
            : default;
        var targets = batch.Targets[index].bytes;
        return head.Loss switch
        {
            LossKind.CrossEntropy => CrossEntropy(MemoryMarshal.Cast<byte, long>(targets), soft),
            LossKind.BinaryCrossEntropy => Binary(MemoryMarshal.Cast<byte, float>(targets), soft),
            _ => Regression(MemoryMarshal.Cast<byte, float>(targets)),
        };
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double CrossEntropy(ReadOnlySpan<long> labels, FloatBuffer soft)
    {
        var totalWeight = 0.0;
        for (var row = 0; row < labels.Length; row++)
        {
            foreach (var c in _classes)
                totalWeight += _weights[c] * Label(labels, soft, row, c);
        }

        var values = output.Values(labels.Length);
        var gradients = output.Gradients(labels.Length);
        var scale = totalWeight > 0 ? (float)(head.Weight / totalWeight) : 0;
        var loss = 0.0;
        var kept = 1 - head.LabelSmoothing;
        var spread = head.LabelSmoothing / _classes.Length;
        for (var row = 0; row < labels.Length; row++)
        {
            var logits = values[row];
            var (largest, sum) = Exponentiate(logits);
            var logSum = MathF.Log(sum);
            var mass = 0f;
            foreach (var c in _classes)
            {
                var target = _weights[c] * ((Label(labels, soft, row, c) * kept) + spread);
                mass += target;
                loss += target * (largest - logits[c] + logSum);
                gradients[row][c] -= target * scale;
            }
            foreach (var c in _classes)
                gradients[row][c] += _exponentials[c] / sum * mass * scale;
        }
        return loss * scale;
    }

    /// <summary>Returns the probability that a row's label gives to a class.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private float Label(ReadOnlySpan<long> labels, FloatBuffer soft, int row, int c)
    {
        if (!soft.IsEmpty)
            return soft.Span[(row * output.Size) + c];
        return labels[row] == c ? 1 : 0;
    }

    /// <summary>Stores the numerators of a row's softmax. Returns the largest logit, which they are relative to, and their sum.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private (float Largest, float Sum) Exponentiate(float* logits)
    {
        var largest = float.NegativeInfinity;
        var sum = 0f;
        foreach (var c in _classes)
            largest = MathF.Max(largest, logits[c]);
        foreach (var c in _classes)
        {
            _exponentials[c] = Exp(logits[c] - largest);
            sum += _exponentials[c];
        }
        return (largest, sum);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double Binary(ReadOnlySpan<float> flags, FloatBuffer soft)
    {
        var logits = output.Values(flags.Length).Data;
        var gradients = output.Gradients(flags.Length).Data;
        var scale = head.Weight / flags.Length;
        var smoothing = head.LabelSmoothing;
        var loss = 0.0;
        for (var row = 0; row < flags.Length; row++)
        {
            var (no, yes) = soft.IsEmpty
                ? (1 - flags[row], flags[row])
                : (soft.Span[2 * row], soft.Span[(2 * row) + 1]);
            var weight = (no * _weights[0]) + (yes * _weights[1]);
            var weightedTarget = (yes * _weights[1] * (1 - smoothing)) + (weight * smoothing / 2);

            var logit = logits[row];
            var odds = Exp(-MathF.Abs(logit));
            var softplus = MathF.Max(logit, 0) + Math.Log(1.0 + odds);
            var probability = (logit < 0 ? odds : 1) / (1 + odds);
            loss += (weight * softplus) - ((double)weightedTarget * logit);
            gradients[row] += ((weight * probability) - weightedTarget) * scale;
        }
        return loss * scale;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double Regression(ReadOnlySpan<float> targets)
    {
        var values = output.Values(targets.Length).Data;
        var gradients = output.Gradients(targets.Length).Data;
        var scale = head.Weight / targets.Length;
        var loss = 0.0;
        for (var row = 0; row < targets.Length; row++)
        {
            var (value, slope) = OfError(values[row] - targets[row]);
            loss += value;
            gradients[row] += slope * scale;
        }
        return loss * scale;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private (float Value, float Slope) OfError(float error)
    {
        var sign = error == 0 ? 0 : MathF.CopySign(1, error);
        switch (head.Loss)
        {
            case LossKind.MeanSquared:
                return (error * error, 2 * error);
            case LossKind.MeanAbsolute:
                return (error * sign, sign);
            case LossKind.Huber:
                var clipped = Math.Clamp(error, -head.HuberDelta, head.HuberDelta);
                return (clipped * (error - (clipped / 2)), clipped);
            case LossKind.Quantile:
                var slope = ((sign + 1) / 2) - head.Share!.Value;
                return (error * slope, slope);
            default:
                throw new NotSupportedException($"The loss {head.Loss} is unknown.");
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static float Exp(float x) => x < MinLogProbability ? 0 : MathF.Exp(x);
}
