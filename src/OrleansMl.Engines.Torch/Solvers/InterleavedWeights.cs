using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>
/// The weights, and their gradient during a pass, with all classes of a column side by side. One vector operation then serves eight classes.
/// </summary>
/// <param name="outputs">The number of classes.</param>
internal sealed class InterleavedWeights(DesignRows rows, int outputs)
{
    /// <summary>Wider rows may be sparse, and fill their vectors better with columns than with a few classes.</summary>
    private const int MaxNumbers = 128;

    private readonly int _width = Kernels.WholeVectors(outputs);
    private readonly int _stride = rows.Places.Count + 1;
    private readonly double[] _weights = new double[
        (rows.Places.Count + 1) * Kernels.WholeVectors(outputs)
    ];
    private readonly double[] _gradient = new double[
        (rows.Places.Count + 1) * Kernels.WholeVectors(outputs)
    ];

    /// <summary>Whether it holds the weights of the numbers and the bias, in addition to those of categories and sparse columns.</summary>
    public bool HasNumbers { get; } =
        rows.Numbers <= MaxNumbers || (outputs >= Kernels.Lanes && rows.Sparse is null);

    private int FirstPlace => HasNumbers ? 0 : rows.Numbers;

    private int EndPlace => HasNumbers ? _stride : _stride - 1;

    /// <summary>Begins a pass, with weights in the order of <see cref="LinearObjective"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Begin(double[] weights)
    {
        Array.Clear(_gradient);
        for (var place = FirstPlace; place < EndPlace; place++)
        {
            for (var k = 0; k < outputs; k++)
                _weights[(place * _width) + k] = weights[(k * _stride) + place];
        }
    }

    /// <summary>Sets the padded scores of a block of rows to the bias plus their weighted numbers.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void ScoreNumbers(ReadOnlySpan<double> values, Span<double> scores)
    {
        for (var first = 0; first < scores.Length; first += _width)
            _weights.AsSpan(^_width).CopyTo(scores[first..]);
        Kernels.AddProduct(
            values,
            rows.Numbers,
            1,
            _weights.AsSpan(0, rows.Numbers * _width),
            scores,
            _width
        );
    }

    /// <summary>Adds the padded slopes of a block of rows to the gradient of the bias and the numbers.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AccumulateNumbers(ReadOnlySpan<double> values, ReadOnlySpan<double> slopes)
    {
        for (var first = 0; first < slopes.Length; first += _width)
            Kernels.Add(1, slopes.Slice(first, _width), _gradient.AsSpan(^_width));
        Kernels.AddProduct(
            values,
            1,
            rows.Numbers,
            slopes,
            _gradient.AsSpan(0, rows.Numbers * _width),
            _width
        );
    }

    /// <summary>Adds the weights of a row's values to its scores, which are padded to whole vectors.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddTo(Span<double> scores, ReadOnlySpan<int> marks)
    {
        for (var k = 0; k < _width; k += Kernels.Lanes)
        {
            var sum = Vector512.Create<double>(scores[k..]);
            foreach (var mark in marks)
                sum += Vector512.Create(_weights, (mark * _width) + k);
            sum.CopyTo(scores[k..]);
        }
    }

    /// <summary>Adds a row's slopes, padded to whole vectors, to the gradient of its values.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Accumulate(ReadOnlySpan<double> slopes, ReadOnlySpan<int> marks)
    {
        for (var k = 0; k < _width; k += Kernels.Lanes)
        {
            var slope = Vector512.Create(slopes[k..]);
            foreach (var mark in marks)
            {
                var place = (mark * _width) + k;
                (Vector512.Create(_gradient, place) + slope).CopyTo(_gradient, place);
            }
        }
    }

    /// <summary>Adds the weighted sum of a row's sparse columns to its scores, which are padded to whole vectors.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddSparseTo(Span<double> scores, int row)
    {
        foreach (var (values, start) in rows.SparseColumns)
        {
            foreach (var (place, value) in values[row])
                Kernels.Add(value, _weights.AsSpan((start + place) * _width, _width), scores);
        }
    }

    /// <summary>Adds a row's slopes, padded to whole vectors, to the gradient of its sparse columns.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AccumulateSparse(ReadOnlySpan<double> slopes, int row)
    {
        foreach (var (values, start) in rows.SparseColumns)
        {
            foreach (var (place, value) in values[row])
                Kernels.Add(value, slopes, _gradient.AsSpan((start + place) * _width, _width));
        }
    }

    /// <summary>Ends a pass: writes its part of the gradient.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void End(double[] gradient)
    {
        for (var place = FirstPlace; place < EndPlace; place++)
        {
            for (var k = 0; k < outputs; k++)
                gradient[(k * _stride) + place] = _gradient[(place * _width) + k];
        }
    }
}
