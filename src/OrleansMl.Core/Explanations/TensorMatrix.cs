using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Explanations;

/// <summary>Reads a numeric output row by row.</summary>
public static class TensorMatrix
{
    /// <summary>Returns each row's elements.</summary>
    /// <exception cref="InvalidInputException">The tensor is not numeric, or does not have that many rows.</exception>
    public static double[][] Read(InferenceTensor tensor, int rows)
    {
        ArgumentNullException.ThrowIfNull(tensor);
        var values = TensorValues.Numbers(tensor);
        if (tensor.Shape is not [var first, ..] || first != rows || values.Length < rows)
            throw new InvalidInputException(
                $"The output '{tensor.Name}' cannot be explained: expected one row for each of {rows} input rows, got the shape [{string.Join(", ", tensor.Shape)}]."
            );
        return [.. values.Chunk(values.Length / rows)];
    }
}
