using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>
/// A convolution as a matrix product with the input's patches (im2col), for a few output pixels at a time so that the patches stay in the
/// cache. Max pooling that follows it is applied to a few images at a time, so the large unpooled images stay in the cache too.
/// </summary>
internal sealed unsafe class CpuConvolution : CpuLayer
{
    private const int ChunkPixels = 192;
    private const int GroupFloats = 1 << 16;

    private readonly Conv2dLayer _layer;
    private readonly Activations _input;
    private readonly Activations _convolved;
    private readonly CpuMaxPool? _pool;
    private readonly int _groupRows;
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
        Activations convolved,
        CpuMaxPool? pool
    )
        : base(pool?.Output ?? convolved)
    {
        (_convolved, _pool, _groupRows) = (convolved, pool, GroupRows(convolved.Size));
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

    /// <summary>Returns how many convolved images of a size are pooled together.</summary>
    public static int GroupRows(long size) => (int)Math.Max(1, GroupFloats / size);

    public override void Forward(Batch batch)
    {
        TransposeEachFilter(_weight.Values, _layer.InputChannels, _filters.Data);
        var filters = _filters.Transposed.CopyTo(_transposedFilters, _convolved.Channels);
        var images = _input.Values(batch.Rows);
        if (_pool is null)
        {
            Convolve(images, filters, Output.Values(batch.Rows));
            return;
        }

        for (var first = 0; first < batch.Rows; first += _groupRows)
        {
            var group = images.Block(first, 0, _groupRows, images.Columns);
            Convolve(group, filters, _convolved.Values(group.Rows));
            _pool.Pool(_convolved.Values(group.Rows), first);
        }
    }

    public override void Backward(Batch batch)
    {
        _filterGradients.Fill(null);
        if (_pool is null)
            Propagate(Output.Gradients(batch.Rows), firstRow: 0);

        for (var first = 0; _pool is not null && first < batch.Rows; first += _groupRows)
        {
            var gradients = _convolved.Gradients(Math.Min(_groupRows, batch.Rows - first));
            gradients.Buffer.Span.Clear();
            _pool.Unpool(gradients, first);
            Propagate(gradients, first);
        }

        var positions = _layer.KernelSize * _layer.KernelSize;
        TransposeEachFilter(_filterGradients.Data, positions, _weight.Gradient.Data);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Convolve(in Matrix images, in Matrix filters, in Matrix results)
    {
        var pixels = ByPixel(results);
        for (var first = 0; first < pixels.Rows; first += ChunkPixels)
        {
            var values = pixels.Block(first, 0, ChunkPixels, pixels.Columns);
            var patches = _patches.Block(0, 0, values.Rows, _patchSize);
            MovePatches(images, first, patches, toImages: false);
            values.Fill(_bias is null ? null : _bias.Values);
            _multiplier.AddProduct(patches, filters, values);
        }
    }

    /// <summary>Carries the gradients of some consecutive rows of the batch to the parameters and the input.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Propagate(in Matrix results, int firstRow)
    {
        var (rows, end, pixels) = (results.Rows, firstRow + results.Rows, ByPixel(results));
        var images = _input.Values(end).Block(firstRow, 0, rows, _input.Size);
        var imageGradients = _input.Gradients(end).Block(firstRow, 0, rows, _input.Size);
        for (var first = 0; first < pixels.Rows; first += ChunkPixels)
        {
            var gradients = pixels.Block(first, 0, ChunkPixels, pixels.Columns);
            var patches = _patches.Block(0, 0, gradients.Rows, _patchSize);
            if (_bias is { NeedsGradient: true })
                gradients.AddTo(_bias.Gradient.Data, stride: 0);
            if (_weight.NeedsGradient)
            {
                MovePatches(images, first, patches, toImages: false);
                _multiplier.AddProduct(gradients.Transposed, patches, _filterGradients);
            }
            if (_input.NeedsGradient)
            {
                patches.Buffer.Span.Clear();
                _multiplier.AddProduct(gradients, _filters, patches);
                MovePatches(imageGradients, first, patches, toImages: true);
            }
        }
    }

    private Matrix ByPixel(in Matrix images) =>
        new(images.Data, images.Rows * _convolved.Height * _convolved.Width, _convolved.Channels);

    /// <summary>Converts filters between channels-first and channels-last, by transposing each as a matrix of so many rows.</summary>
    private void TransposeEachFilter(float* source, int rows, float* target)
    {
        for (var start = 0; start < _convolved.Channels * _patchSize; start += _patchSize)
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
        var (image, pixel) = Math.DivRem(first, _convolved.Height * _convolved.Width);
        var (y, x) = Math.DivRem(pixel, _convolved.Width);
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

            if (++x == _convolved.Width)
                (x, y) = (0, y + 1);
            if (y == _convolved.Height)
                (y, image) = (0, image + 1);
        }
    }
}
