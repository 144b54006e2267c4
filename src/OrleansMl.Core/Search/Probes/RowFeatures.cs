using System.Numerics.Tensors;

namespace OrleansMl.Core.Search.Probes;

/// <summary>Rows as the learners of active learning see them: dense values from 0 to 1, and weighted words. Built by <see cref="RowFeaturizer"/>.</summary>
public sealed class RowFeatures
{
    private readonly float[] _dense;
    private readonly WordVector[] _words;

    internal RowFeatures(int width, float[] dense, int vocabulary, WordVector[] words)
    {
        Width = width;
        Vocabulary = vocabulary;
        _dense = dense;
        _words = words;
    }

    /// <summary>The number of dense values per row.</summary>
    internal int Width { get; }

    /// <summary>The number of distinct words; 0 without free text.</summary>
    internal int Vocabulary { get; }

    internal ReadOnlySpan<float> Dense(int row) => _dense.AsSpan(row * Width, Width);

    internal WordVector Words(int row) => _words[row];

    /// <summary>Returns the squared Euclidean distance of two rows.</summary>
    internal float SquaredDistance(int first, int second)
    {
        var dense = Width == 0 ? 0 : TensorPrimitives.Distance(Dense(first), Dense(second));
        return (dense * dense) + _words[first].SquaredDistance(_words[second]);
    }
}
