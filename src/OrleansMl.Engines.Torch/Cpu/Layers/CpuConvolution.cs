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
    private readonly PaddedImage _image;
    private readonly PaddedImage _imageGradient;
    private readonly PooledGradients? _pooledGradients;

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
        _image = new(layer, input, convolved, workspace);
        _imageGradient = new(layer, input, convolved, workspace);
        _pooledGradients = pool is null ? null : new(layer.KernelSize, _image, pool, workspace);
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

        if (_pooledGradients is null)
            Propagate(Output.Gradients(batch.Rows));
        else
            PropagatePooled(_pooledGradients, batch.Rows);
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

    /// <summary>Carries the batch's gradients to the filters and the input.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Propagate(in Matrix results)
    {
        var pixels = ByPixel(results);
        _filterGradients.Fill(null);
        for (var first = 0; first < pixels.Rows; first += ChunkPixels)
        {
            var gradients = pixels.Block(first, 0, ChunkPixels, pixels.Columns);
            var patches = _patches.Block(0, 0, gradients.Rows, _patchSize);
            if (_weight.NeedsGradient)
            {
                MovePatches(_input.Values(results.Rows), first, patches, toImages: false);
                _multiplier.AddProduct(gradients.Transposed, patches, _filterGradients);
            }
            if (_input.NeedsGradient)
            {
                _multiplier.SetProduct(gradients, _filters, bias: null, patches);
                MovePatches(_input.Gradients(results.Rows), first, patches, toImages: true);
            }
        }
    }

    private void PropagatePooled(PooledGradients gradients, int rows)
    {
        gradients.Begin(_filters.Data);
        for (var row = 0; row < rows; row++)
        {
            gradients.Select(row);
            if (_weight.NeedsGradient)
            {
                _image.Load(_input.Values(rows)[row]);
                gradients.AddToFilters();
            }
            if (_input.NeedsGradient)
            {
                gradients.AddToImage(_imageGradient);
                _imageGradient.MoveTo(_input.Gradients(rows)[row]);
            }
        }
        gradients.End(_filterGradients.Data);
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

    /// <summary>Copies the patches of consecutive output pixels from the images, or adds them to the images. Calls must come in the pixels' order.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void MovePatches(in Matrix images, int first, in Matrix patches, bool toImages)
    {
        var pixels = _convolved.Height * _convolved.Width;
        for (var row = 0; row < patches.Rows; )
        {
            var (image, pixel) = Math.DivRem(first + row, pixels);
            var part = patches.Block(row, 0, pixels - pixel, _patchSize);
            row += part.Rows;
            if (toImages)
            {
                _imageGradient.AddPatches(pixel, part);
                if (pixel + part.Rows == pixels)
                    _imageGradient.MoveTo(images[image]);
                continue;
            }
            if (pixel == 0)
                _image.Load(images[image]);
            _image.CopyPatches(pixel, part);
        }
    }
}
