using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Tensors;

/// <summary>Shapes for inputs whose dimensions are open: those that stand first, and those that share a name with one, are the rows.</summary>
public sealed class ProbeShapes
{
    private readonly HashSet<string> _rows;

    /// <summary>For a signature.</summary>
    public ProbeShapes(ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        _rows =
        [
            .. signature
                .Inputs.Where(input => input.Shape is [< 0, ..])
                .Select(input => NameOf(input, 0))
                .Where(name => name.Length > 0),
        ];
    }

    /// <summary>The name that a model's file gives to a dimension; empty: none.</summary>
    public static string NameOf(TensorSignature tensor, int dimension)
    {
        ArgumentNullException.ThrowIfNull(tensor);
        return tensor.Dimensions is { } names && dimension < names.Count ? names[dimension] : "";
    }

    /// <summary>An input's shape.</summary>
    /// <param name="input">The input.</param>
    /// <param name="rows">The length of the rows' dimension.</param>
    /// <param name="length">That of every other open one.</param>
    /// <param name="rank">Of an input that declares no shape.</param>
    public long[] Of(TensorSignature input, int rows, int length, int rank)
    {
        ArgumentNullException.ThrowIfNull(input);
        if (input.AnyRank)
            return [.. Enumerable.Range(0, rank).Select(d => (long)(d == 0 ? rows : length))];
        var shape = input.Shape.ToArray();
        for (var d = 0; d < shape.Length; d++)
        {
            if (shape[d] < 0)
                shape[d] = d == 0 || _rows.Contains(NameOf(input, d)) ? rows : length;
        }
        return shape;
    }
}
