using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Distance;

/// <summary>Turns one input into coordinates whose variance in the reference rows is at most about 1. Immutable.</summary>
/// <param name="name">The input's name.</param>
internal abstract class InputCoordinates(string name)
{
    public string Name => name;

    /// <summary>The number of coordinates; 0 if the input cannot be compared.</summary>
    public abstract int Width { get; }

    /// <summary>The variance that is added to each coordinate. It limits how much a direction counts in which the reference does not vary.</summary>
    public abstract double Ridge { get; }

    /// <summary>Whether a tensor has the rows and the row length that were fitted.</summary>
    public abstract bool Accepts(InferenceTensor tensor, int rows);

    /// <summary>Writes the coordinates of every row of a tensor, from an offset in each row's zeroed point.</summary>
    public abstract void Write(InferenceTensor tensor, float[][] points, int offset);

    /// <summary>Returns a row's value for display; null if it is missing or has several elements.</summary>
    public static string? Show(InferenceTensor tensor, int row)
    {
        if (TensorElement.Elements(tensor) != TensorElement.Rows(tensor))
            return null;
        if (tensor.Datatype == "FP32")
        {
            var number = (float)TensorElement.Number(tensor.Datatype, tensor.Data.Span, row);
            return float.IsNaN(number) ? null : Invariant($"{number}");
        }
        return CategoryCoordinates.Values(tensor).ElementAt(row);
    }
}
