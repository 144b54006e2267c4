using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Tensors;

/// <summary>Chooses probe shapes for inputs with variable dimensions. Leading dimensions, and those sharing a name with one, are batch dimensions.</summary>
public sealed class ProbeShapes
{
    private readonly HashSet<string> _rows;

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

    /// <summary>Returns a dimension's name in the model file; empty if unnamed.</summary>
    public static string NameOf(TensorSignature tensor, int dimension)
    {
        ArgumentNullException.ThrowIfNull(tensor);
        return tensor.Dimensions is { } names && dimension < names.Count ? names[dimension] : "";
    }

    /// <param name="rows">The size of the batch dimension.</param>
    /// <param name="length">The size of every other variable dimension.</param>
    /// <param name="rank">The rank to use if the input declares no shape.</param>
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
