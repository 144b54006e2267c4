using System.Numerics;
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
        _convolved = convolved;
        _pool = pool;
        _groupRows = GroupRows(convolved.Size);
        _layer = layer;
        _input = input;
        _weight = weight;
        _bias = bias;
        _multiplier = multiplier;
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
        // Pooling only moves each gradient to another pixel, so the sums per channel are the same before and after it.
        if (_bias is { NeedsGradient: true })
            ByPixel(Output.Gradients(batch.Rows)).AddTo(_bias.Gradient.Data, stride: 0);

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
            _multiplier.SetProduct(patches, filters, _bias is null ? null : _bias.Values, values);
        }
    }

    /// <summary>Carries the gradients of some consecutive rows of the batch to the parameters and the input.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Propagate(in Matrix results, int firstRow)
    {
        var rows = results.Rows;
        var end = firstRow + results.Rows;
        var pixels = ByPixel(results);
        var images = _input.Values(end).Block(firstRow, 0, rows, _input.Size);
        var imageGradients = _input.Gradients(end).Block(firstRow, 0, rows, _input.Size);
        for (var first = 0; first < pixels.Rows; first += ChunkPixels)
        {
            var gradients = pixels.Block(first, 0, ChunkPixels, pixels.Columns);
            var patches = _patches.Block(0, 0, gradients.Rows, _patchSize);
            if (_weight.NeedsGradient)
            {
                MovePatches(images, first, patches, toImages: false);
                _multiplier.AddProduct(gradients.Transposed, patches, _filterGradients);
            }
            if (_input.NeedsGradient)
            {
                _multiplier.SetProduct(gradients, _filters, bias: null, patches);
                MovePatches(imageGradients, first, patches, toImages: true);
            }
        }
    }

    private Matrix ByPixel(in Matrix images) =>
        new(images.Data, images.Rows * (images.Columns / _convolved.Channels), _convolved.Channels);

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
        var kernel = _layer.KernelSize;
        var stride = _layer.Stride;
        var padding = _layer.Padding;
        var height = _convolved.Height;
        var width = _convolved.Width;
        var lastInside = (_input.Width - kernel + padding) / stride;
        for (int row = 0, count; row < patches.Rows; row += count)
        {
            var (image, pixel) = Math.DivRem(first + row, height * width);
            var (y, x) = Math.DivRem(pixel, width);
            var top = (y * stride) - padding;
            var left = (x * stride) - padding;
            var isInside =
                Math.Min(top, left) >= 0
                && top + kernel <= _input.Height
                && left + kernel <= _input.Width;
            if (isInside && !toImages)
            {
                count = Math.Min(lastInside - x + 1, patches.Rows - row);
                CopyInnerPatches(images[image] + Offset(top, left), patches[row], count);
                continue;
            }

            count = Math.Min(toImages ? width - x : 1, patches.Rows - row);
            for (var i = 0; i < count; i++)
                MovePatch(images[image], top, left + (i * stride), patches[row + i], toImages);
        }
    }

    /// <summary>Copies the patches of neighboring pixels that do not touch the padding.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private void CopyInnerPatches(float* corner, float* target, int count)
    {
        var kernel = _layer.KernelSize;
        var line = Offset(1, 0);
        var run = Offset(0, kernel);
        var step = Offset(0, _layer.Stride);
        for (; count > 0; count--, corner += step)
        {
            var source = corner;
            for (var y = 0; y < kernel; y++, source += line, target += run)
            {
                // What a vector writes beyond a short run is overwritten by the next.
                if (run <= Vector<float>.Count)
                    Vector.Load(source).Store(target);
                else
                    VectorMath.Copy(source, target, run);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private void MovePatch(float* image, int top, int left, float* patch, bool toImage)
    {
        var kernel = _layer.KernelSize;
        var fromY = Math.Max(0, top);
        var toY = Math.Min(_input.Height, top + kernel);
        var fromX = Math.Max(0, left);
        var toX = Math.Min(_input.Width, left + kernel);
        if (!toImage)
            VectorMath.Clear(patch, _patchSize);

        var run = Offset(0, toX - fromX);
        var imageLine = Offset(1, 0);
        var patchLine = Offset(0, kernel);
        image += Offset(fromY, fromX);
        patch += ((fromY - top) * patchLine) + Offset(0, fromX - left);
        for (var y = fromY; y < toY; y++, image += imageLine, patch += patchLine)
        {
            if (toImage)
                VectorMath.Add(patch, image, run);
            else
                VectorMath.Copy(image, patch, run);
        }
    }

    /// <summary>Returns the position of a pixel's first channel in an input image.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private nint Offset(int y, int x) => ((y * _input.Width) + x) * _input.Channels;
}
