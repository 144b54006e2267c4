using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>
/// The backward pass of a convolution that max pooling follows. Only a window's maximum has a gradient, and ReLU zeros many of those. Each
/// remaining one is therefore applied directly to its patch of the image, without a matrix of patches.
/// </summary>
internal sealed unsafe class PooledGradients
{
    /// <summary>The vectors of a patch that one pass over a channel's gradients handles.</summary>
    private const int Group = 3;

    private readonly PaddedImage _image;
    private readonly CpuMaxPool _pool;
    private readonly bool _isWide;
    private readonly int[] _offsets;
    private readonly int[] _ends;
    private readonly Entry* _entries;

    // One row per channel and row of the kernel, filled up to whole vectors. The filters' surplus stays zero.
    private readonly Matrix _filters;
    private readonly Matrix _sums;

    public PooledGradients(int kernel, PaddedImage image, CpuMaxPool pool, Workspace workspace)
    {
        _image = image;
        _pool = pool;
        _isWide = Avx512F.IsSupported && image.Run > Vector<float>.Count;
        var width = _isWide ? Avx512Width.Count : DefaultWidth.Count;
        var vectors = (image.Run + width - 1) / width;
        while (kernel * vectors % Group != 0)
            vectors++;
        _offsets =
        [
            .. Enumerable
                .Range(0, kernel * vectors)
                .Select(i => (i / vectors * image.Line) + (i % vectors * width)),
        ];
        _ends = new int[pool.Output.Channels];
        _entries = (Entry*)workspace.Allocate(2L * pool.Output.Size);
        _filters = Allocate(_ends.Length * kernel, vectors * width);
        _sums = Allocate(_ends.Length * kernel, vectors * width);

        Matrix Allocate(int rows, int columns) =>
            new(workspace.AllocateZeros((long)rows * columns), rows, columns);
    }

    /// <summary>Starts a batch with the given channels-last filters.</summary>
    public void Begin(float* filters)
    {
        new Matrix(filters, _filters.Rows, _image.Run).CopyTo(_filters.Data, _filters.Columns);
        _sums.Buffer.Span.Clear();
    }

    /// <summary>Lists the nonzero gradients of one row of the batch, channel by channel.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    public void Select(int row)
    {
        var gradients = _pool.Output.Gradients(row + 1)[row];
        var winners = _pool.WinnersOf(row);
        var corners = _image.Corners;
        var next = _entries;
        nint size = _pool.Output.Size;
        nint channels = _ends.Length;
        for (var channel = 0; channel < channels; channel++)
        {
            for (nint i = channel; i < size; i += channels)
            {
                // A branch would be mispredicted half of the time, so a zero is written and then overwritten.
                next->Corner = corners[winners[i]];
                next->Gradient = gradients[i];
                next += Unsafe.BitCast<bool, byte>(((int*)gradients)[i] << 1 != 0);
            }
            _ends[channel] = (int)(next - _entries);
        }
    }

    /// <summary>Adds the selected row's share of the filters' gradients. Its image must be loaded.</summary>
    public void AddToFilters()
    {
        if (_isWide)
            AddToFilters<Avx512Width, Vector512<float>>();
        else
            AddToFilters<DefaultWidth, Vector<float>>();
    }

    /// <summary>Adds the gradient of the selected row's image to a target.</summary>
    public void AddToImage(PaddedImage target)
    {
        if (_isWide)
            AddToImage<Avx512Width, Vector512<float>>(target.Data);
        else
            AddToImage<DefaultWidth, Vector<float>>(target.Data);
    }

    /// <summary>Writes the batch's channels-last gradients of the filters.</summary>
    public void End(float* gradients) =>
        _sums.Block(0, 0, _sums.Rows, _image.Run).CopyTo(gradients, _image.Run);

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private void AddToFilters<TWidth, TVector>()
        where TWidth : struct, IVectorWidth<TVector>
        where TVector : struct
    {
        var image = _image.Data;
        var sums = _sums.Data;
        var start = _entries;
        foreach (var count in _ends)
        {
            var end = _entries + count;
            for (var i = 0; i < _offsets.Length; i += Group, sums += Group * TWidth.Count)
            {
                var first = image + _offsets[i];
                var second = image + _offsets[i + 1];
                var third = image + _offsets[i + 2];
                TVector a = default;
                TVector b = default;
                TVector c = default;
                for (var entry = start; entry < end; entry++)
                {
                    nint corner = entry->Corner;
                    var gradient = TWidth.Broadcast(entry->Gradient);
                    a = TWidth.MultiplyAdd(gradient, TWidth.Load(first + corner), a);
                    b = TWidth.MultiplyAdd(gradient, TWidth.Load(second + corner), b);
                    c = TWidth.MultiplyAdd(gradient, TWidth.Load(third + corner), c);
                }
                TWidth.StoreSum(a, sums, sums);
                TWidth.StoreSum(b, sums + TWidth.Count, sums + TWidth.Count);
                TWidth.StoreSum(c, sums + (2 * TWidth.Count), sums + (2 * TWidth.Count));
            }
            start = end;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private void AddToImage<TWidth, TVector>(float* image)
        where TWidth : struct, IVectorWidth<TVector>
        where TVector : struct
    {
        var filters = _filters.Data;
        var start = _entries;
        foreach (var count in _ends)
        {
            var end = _entries + count;
            for (var i = 0; i < _offsets.Length; i += Group, filters += Group * TWidth.Count)
            {
                var first = image + _offsets[i];
                var second = image + _offsets[i + 1];
                var third = image + _offsets[i + 2];
                var a = TWidth.Load(filters);
                var b = TWidth.Load(filters + TWidth.Count);
                var c = TWidth.Load(filters + (2 * TWidth.Count));
                for (var entry = start; entry < end; entry++)
                {
                    nint corner = entry->Corner;
                    var gradient = TWidth.Broadcast(entry->Gradient);
                    TWidth.AddProduct(gradient, a, first + corner);
                    TWidth.AddProduct(gradient, b, second + corner);
                    TWidth.AddProduct(gradient, c, third + corner);
                }
            }
            start = end;
        }
    }

    /// <summary>A gradient, and the position of the patch that it belongs to.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Entry
    {
        public int Corner;
        public float Gradient;
    }
}
