using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>
/// The weights of the category values and sparse columns, and their gradient during a pass, with all classes of a value side by side. One vector addition
/// then serves eight classes. Every sum has the same order as without it.
/// </summary>
/// <param name="outputs">The number of classes.</param>
internal sealed class CategoryWeights(DesignRows rows, int outputs)
{
    private readonly int _width = Kernels.WholeVectors(outputs);
    private readonly double[] _weights = new double[
        rows.Places.Count * Kernels.WholeVectors(outputs)
    ];
    private readonly double[] _gradient = new double[
        rows.Places.Count * Kernels.WholeVectors(outputs)
    ];

    /// <summary>Begins a pass, with weights in the order of <see cref="LinearObjective"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Begin(double[] weights)
    {
        Array.Clear(_gradient);
        var places = rows.Places.Count;
        for (var place = rows.Numbers; place < places; place++)
        {
            for (var k = 0; k < outputs; k++)
                _weights[(place * _width) + k] = weights[(k * (places + 1)) + place];
        }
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

    /// <summary>Ends a pass: writes the values' part of the gradient.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void End(double[] gradient)
    {
        var places = rows.Places.Count;
        for (var place = rows.Numbers; place < places; place++)
        {
            for (var k = 0; k < outputs; k++)
                gradient[(k * (places + 1)) + place] = _gradient[(place * _width) + k];
        }
    }
}
