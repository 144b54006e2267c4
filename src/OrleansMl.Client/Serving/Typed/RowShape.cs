using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>The dimensions of one row of a tensor; the tensor's first dimension counts rows.</summary>
internal static class RowShape
{
    /// <summary>Infers the dimensions.</summary>
    /// <param name="tensor">The model's input.</param>
    /// <param name="given">The dimensions set by an attribute, or null if no attribute sets them.</param>
    /// <param name="own">The value's own dimensions, or null if the value is a flat list.</param>
    /// <param name="count">The number of elements in the value.</param>
    /// <param name="place">The value's location, for error messages.</param>
    /// <exception cref="InvalidInputException">The value's shape does not match one row of the input.</exception>
    public static long[] Of(
        TensorSignature tensor,
        long[]? given,
        long[]? own,
        long count,
        string place
    )
    {
        long[] wanted = [.. tensor.Shape.Skip(1)];
        var row = own ?? given ?? Infer(wanted, count);
        if (
            row is null
            || TensorData.Elements(row) != count
            || row.Length != wanted.Length
            || row.Zip(wanted).Any(d => d.Second >= 0 && d.First != d.Second)
        )
            throw new InvalidInputException(
                Invariant(
                    $"{place} has {count} elements{((own ?? given) is { } shape ? $" (shape [{string.Join(',', shape)}])" : "")} and does not fit the input {tensor.Name} {tensor.Datatype}[{string.Join(',', tensor.Shape)}]. The property holds one row, so its shape must match the dimensions that follow the batch dimension{(row is null ? ". The value's shape cannot be inferred, so specify [Tensor(Shape = …)] or use a multidimensional array" : "")}."
                )
            );
        return row;
    }

    // Infer a single dynamic dimension from the element count. With one element, dynamic dimensions are 1.
    private static long[]? Infer(long[] wanted, long count)
    {
        var known = TensorData.Elements(wanted.Where(d => d >= 0));
        var open = wanted.Count(d => d < 0);
        if (open > 1 && count != 1)
            return null;
        var rest = known == 0 ? 0 : count / known;
        return [.. wanted.Select(d => d >= 0 ? d : rest)];
    }
}
