using System.Numerics;
using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>Max pooling. As in LibTorch, the first of equal values gets the gradient, and NaN is larger than any number.</summary>
/// <param name="layer">The window.</param>
/// <param name="input">The images.</param>
/// <param name="winners">Memory for one integer per output value: the position of its maximum in the image.</param>
/// <param name="output">The pooled images.</param>
internal sealed unsafe class CpuMaxPool(
    MaxPool2dLayer layer,
    Activations input,
    int* winners,
    Activations output
) : CpuLayer(output)
{
    public override bool NeedsGradient => input.NeedsGradient;

    public override void Forward(Batch batch) => Pool(input.Values(batch.Rows), first: 0);

    public override void Backward(Batch batch) => Unpool(input.Gradients(batch.Rows), first: 0);

    /// <summary>Pools the images of some consecutive rows of the batch.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Pool(in Matrix images, int first)
    {
        var pooled = Output.Values(first + images.Rows).Data;
        var channels = input.Channels;
        var line = input.Width * input.Channels;
        var at = first * Output.Size;
        for (var row = 0; row < images.Rows; row++)
        {
            var image = images[row];
            for (var y = 0; y < Output.Height; y++)
            {
                var corner = y * layer.Stride * line;
                for (var x = 0; x < Output.Width; x++, at += channels)
                {
                    // The lanes beyond the last channel are overwritten by the next pixel.
                    for (var c = 0; c < channels; c += Vector<float>.Count)
                        PoolWindow(
                            image,
                            corner + c,
                            line,
                            channels,
                            pooled + at + c,
                            winners + at + c
                        );
                    corner += layer.Stride * channels;
                }
            }
        }
    }

    /// <summary>Adds to the images' gradients for some consecutive rows of the batch.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Unpool(in Matrix gradients, int first)
    {
        var pooled = Output.Gradients(first + gradients.Rows);
        var size = Output.Size;
        for (var row = 0; row < gradients.Rows; row++)
        {
            var source = pooled[first + row];
            var positions = winners + ((first + row) * size);
            var target = gradients[row];
            for (nint i = 0; i < size; i++)
                target[positions[i]] += source[i];
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void PoolWindow(
        float* image,
        int corner,
        int line,
        int channels,
        float* value,
        int* winner
    )
    {
        var best = Vector.Create(float.NegativeInfinity);
        var position = Vector.Create(corner);
        var kernel = layer.KernelSize;
        for (var y = 0; y < kernel; y++, corner += line)
        {
            for (int x = 0, at = corner; x < kernel; x++, at += channels)
            {
                var candidate = Vector.Load(image + at);
                var wins =
                    Vector.GreaterThan(candidate, best) | ~Vector.Equals(candidate, candidate);
                best = Vector.ConditionalSelect(wins, candidate, best);
                position = Vector.ConditionalSelect(wins, Vector.Create(at), position);
            }
        }
        best.Store(value);
        (position + Vector<int>.Indices).Store(winner);
    }
}
