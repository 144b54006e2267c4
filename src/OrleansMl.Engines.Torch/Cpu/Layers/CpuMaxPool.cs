using System.Numerics;
using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>Max pooling. As in LibTorch, the first of equal values gets the gradient, and NaN is larger than any number.</summary>
/// <param name="layer">The window.</param>
/// <param name="input">The images.</param>
/// <param name="winners">Memory for one integer per output value: the position of its maximum in the input.</param>
/// <param name="output">The pooled images.</param>
internal sealed unsafe class CpuMaxPool(
    MaxPool2dLayer layer,
    Activations input,
    int* winners,
    Activations output
) : CpuLayer(output)
{
    public override bool NeedsGradient => input.NeedsGradient;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Forward(Batch batch)
    {
        var images = input.Values(batch.Rows).Data;
        var pooled = Output.Values(batch.Rows).Data;
        var (channels, line, at) = (input.Channels, input.Width * input.Channels, 0);
        for (var row = 0; row < batch.Rows; row++)
        {
            for (var y = 0; y < Output.Height; y++)
            {
                var corner = (row * input.Size) + (y * layer.Stride * line);
                for (var x = 0; x < Output.Width; x++, at += channels)
                {
                    // The lanes beyond the last channel are overwritten by the next pixel.
                    for (var c = 0; c < channels; c += Vector<float>.Count)
                        Pool(images, corner + c, line, channels, pooled + at + c, winners + at + c);
                    corner += layer.Stride * channels;
                }
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Backward(Batch batch)
    {
        var pooled = Output.Gradients(batch.Rows).Data;
        var images = input.Gradients(batch.Rows).Data;
        var count = batch.Rows * Output.Size;
        for (var i = 0; i < count; i++)
            images[winners[i]] += pooled[i];
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Pool(float* images, int corner, int line, int channels, float* value, int* winner)
    {
        var best = Vector.Create(float.NegativeInfinity);
        var position = Vector.Create(corner);
        var kernel = layer.KernelSize;
        for (var y = 0; y < kernel; y++, corner += line)
        {
            for (int x = 0, at = corner; x < kernel; x++, at += channels)
            {
                var candidate = Vector.Load(images + at);
                var wins = Vector.GreaterThan(candidate, best) | ~Vector.Equals(candidate, candidate);
                best = Vector.ConditionalSelect(wins, candidate, best);
                position = Vector.ConditionalSelect(wins, Vector.Create(at), position);
            }
        }
        best.Store(value);
        (position + Vector<int>.Indices).Store(winner);
    }
}
