using System.Numerics;
using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>Max pooling. As in LibTorch, the first of equal values gets the gradient, and NaN is larger than any number.</summary>
/// <param name="layer">The window.</param>
/// <param name="input">The images.</param>
/// <param name="winners">Memory for one integer per output value: the pixel that has its maximum.</param>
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

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Backward(Batch batch)
    {
        var channels = input.Channels;
        for (var row = 0; row < batch.Rows; row++)
        {
            var source = Output.Gradients(batch.Rows)[row];
            var target = input.Gradients(batch.Rows)[row];
            var pixels = WinnersOf(row);
            for (var i = 0; i < Output.Size; i += channels)
            {
                for (var c = 0; c < channels; c++)
                    target[(pixels[i + c] * channels) + c] += source[i + c];
            }
        }
    }

    /// <summary>Returns, for each output value of a row, the pixel that had its maximum.</summary>
    public int* WinnersOf(int row) => winners + (row * Output.Size);

    /// <summary>Pools the images of some consecutive rows of the batch.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Pool(in Matrix images, int first)
    {
        var pooled = Output.Values(first + images.Rows)[first];
        var pixels = WinnersOf(first);
        var channels = input.Channels;
        for (var row = 0; row < images.Rows; row++)
        {
            for (var y = 0; y < Output.Height; y++)
            {
                var corner = y * layer.Stride * input.Width;
                for (var x = 0; x < Output.Width; x++, pooled += channels, pixels += channels)
                    PoolWindow(images[row], corner + (x * layer.Stride), pooled, pixels);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private void PoolWindow(float* image, int corner, float* values, int* pixels)
    {
        var kernel = layer.KernelSize;
        var width = input.Width;
        nint channels = input.Channels;

        // The lanes beyond the last channel are overwritten by the next pixel.
        for (nint c = 0; c < channels; c += Vector<float>.Count)
        {
            var best = Vector.Create(float.NegativeInfinity);
            var winner = Vector.Create(corner);
            for (int y = 0, left = corner; y < kernel; y++, left += width)
            {
                for (var pixel = left; pixel < left + kernel; pixel++)
                {
                    var candidate = Vector.Load(image + (pixel * channels) + c);
                    var wins =
                        Vector.GreaterThan(candidate, best) | ~Vector.Equals(candidate, candidate);
                    best = Vector.ConditionalSelect(wins, candidate, best);
                    winner = Vector.ConditionalSelect(wins, Vector.Create(pixel), winner);
                }
            }
            best.Store(values + c);
            winner.Store(pixels + c);
        }
    }
}
