using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>A convolution as a matrix product with the input's patches (im2col), for a few output pixels at a time so that the patches stay in the cache.</summary>
internal sealed unsafe class CpuConvolution : CpuLayer
{
    private const int ChunkPixels = 192;

    private readonly Conv2dLayer _layer;
    private readonly Activations _input;
    private readonly CpuParameter _weight;
    private readonly CpuParameter? _bias;
    private readonly MatrixMultiplier _multiplier;
    private readonly int _patchSize;
    private readonly Matrix _patches;

    // One row per output channel, channels-last like the patches. The parameter itself is channels-first.
    private readonly Matrix _filters;
    private readonly Matrix _filterGradients;
    private readonly float* _transposedFilters;

    public CpuConvolution(
        Conv2dLayer layer,
        Activations input,
        CpuParameter weight,
        CpuParameter? bias,
        MatrixMultiplier multiplier,
        Workspace workspace,
        Activations output
    )
        : base(output)
    {
        (_layer, _input, _weight, _bias, _multiplier) = (layer, input, weight, bias, multiplier);
        _patchSize = layer.KernelSize * layer.KernelSize * layer.InputChannels;
        _patches = Allocate(ChunkPixels);
        _filters = Allocate(layer.OutputChannels);
        _filterGradients = Allocate(layer.OutputChannels);
        _transposedFilters = Allocate(layer.OutputChannels).Data;

        Matrix Allocate(int rows) =>
            new(workspace.Allocate((long)rows * _patchSize), rows, _patchSize);
    }

    public override bool NeedsGradient =>
        _input.NeedsGradient || _weight.NeedsGradient || _bias is { NeedsGradient: true };

    public override void Forward(Batch batch)
    {
        TransposeEachFilter(_weight.Values, _layer.InputChannels, _filters.Data);
        var filters = _filters.Transposed.CopyTo(_transposedFilters, Output.Channels);

        var pixels = ByPixel(Output.Values(batch.Rows));
        for (var first = 0; first < pixels.Rows; first += ChunkPixels)
        {
            var values = pixels.Block(first, 0, ChunkPixels, pixels.Columns);
            var patches = _patches.Block(0, 0, values.Rows, _patchSize);
            MovePatches(_input.Values(batch.Rows), first, patches, toImages: false);
            values.Fill(_bias is null ? null : _bias.Values);
            _multiplier.AddProduct(patches, filters, values);
        }
    }

    public override void Backward(Batch batch)
    {
        _filterGradients.Fill(null);
        var pixels = ByPixel(Output.Gradients(batch.Rows));
        for (var first = 0; first < pixels.Rows; first += ChunkPixels)
        {
            var gradients = pixels.Block(first, 0, ChunkPixels, pixels.Columns);
            var patches = _patches.Block(0, 0, gradients.Rows, _patchSize);
            if (_bias is { NeedsGradient: true })
                gradients.AddTo(_bias.Gradient.Data, stride: 0);
            if (_weight.NeedsGradient)
            {
                MovePatches(_input.Values(batch.Rows), first, patches, toImages: false);
                _multiplier.AddProduct(gradients.Transposed, patches, _filterGradients);
            }
            if (_input.NeedsGradient)
            {
                patches.Fill(null);
                _multiplier.AddProduct(gradients, _filters, patches);
                MovePatches(_input.Gradients(batch.Rows), first, patches, toImages: true);
            }
        }

        var positions = _layer.KernelSize * _layer.KernelSize;
        TransposeEachFilter(_filterGradients.Data, positions, _weight.Gradient.Data);
    }

    private Matrix ByPixel(in Matrix images) =>
        new(images.Data, images.Rows * Output.Height * Output.Width, Output.Channels);

    /// <summary>Converts filters between channels-first and channels-last, by transposing each as a matrix of so many rows.</summary>
    private void TransposeEachFilter(float* source, int rows, float* target)
    {
        for (var start = 0; start < Output.Channels * _patchSize; start += _patchSize)
            new Matrix(source + start, rows, _patchSize / rows).Transposed.CopyTo(
                target + start,
                rows
            );
    }

    /// <summary>Copies the patches of consecutive output pixels from the images, or adds the patches to the images.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void MovePatches(in Matrix images, int first, in Matrix patches, bool toImages)
    {
        var (kernel, stride, padding) = (_layer.KernelSize, _layer.Stride, _layer.Padding);
        var (channels, height, width) = (_input.Channels, _input.Height, _input.Width);
        var (image, pixel) = Math.DivRem(first, Output.Height * Output.Width);
        var (y, x) = Math.DivRem(pixel, Output.Width);
        for (var row = 0; row < patches.Rows; row++)
        {
            var (top, left) = ((y * stride) - padding, (x * stride) - padding);
            var (fromY, toY) = (Math.Max(0, top), Math.Min(height, top + kernel));
            var (fromX, toX) = (Math.Max(0, left), Math.Min(width, left + kernel));
            if (!toImages && (toY - fromY < kernel || toX - fromX < kernel))
                VectorMath.Clear(patches[row], _patchSize);

            var inImage = images[image] + (((fromY * width) + fromX) * channels);
            var inPatch = patches[row] + ((((fromY - top) * kernel) + fromX - left) * channels);
            var run = (toX - fromX) * channels;
            for (var line = fromY; line < toY; line++)
            {
                if (toImages)
                    VectorMath.Add(inPatch, inImage, run);
                else
                    VectorMath.Copy(inImage, inPatch, run);
                inImage += width * channels;
                inPatch += kernel * channels;
            }

            if (++x == Output.Width)
                (x, y) = (0, y + 1);
            if (y == Output.Height)
                (y, image) = (0, image + 1);
        }
    }
}
