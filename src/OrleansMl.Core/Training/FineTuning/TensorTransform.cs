using System.Text.Json.Serialization;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>
/// Stores a tensor in a row of floats of fixed width, so that it is shuffled, spilled and sliced like any other input. The row holds the
/// tensor's own dimensions, and then its elements padded to <paramref name="MaxShape"/>. A batch keeps only what its longest row needs.
/// </summary>
/// <param name="MaxShape">The largest length of each dimension.</param>
/// <param name="PadValue">The value after the end of each dimension.</param>
public sealed record TensorTransform(IReadOnlyList<int> MaxShape, double PadValue) : InputTransform
{
    /// <summary>The bits of an integer that one float holds.</summary>
    public const int DigitBits = 22;

    /// <summary>The label that PyTorch's cross-entropy and Hugging Face models leave out of the loss.</summary>
    public const int IgnoredLabel = -100;

    /// <summary>Whether the elements are integers too large for a float. Each then takes three, in planes from the lowest digit to the highest.</summary>
    public bool HasLargeIntegers { get; init; }

    /// <summary>Whether the lengths vary by row.</summary>
    public bool IsRagged { get; init; }

    /// <summary>Whether the configuration names the pad value.</summary>
    public bool IsPadValueSet { get; init; }

    /// <summary>The graph's names for the dimensions. Inputs must agree in those that they share.</summary>
    public IReadOnlyList<string> Dimensions { get; init; } = [];

    /// <summary>The floats per element.</summary>
    [JsonIgnore]
    public int Digits => HasLargeIntegers ? 3 : 1;

    /// <summary>The floats per row.</summary>
    [JsonIgnore]
    public int Width => MaxShape.Count + (Digits * Elements);

    private int Elements => MaxShape.Aggregate(1, (product, length) => product * length);

    /// <summary>Returns the pad value of an input for which none is configured.</summary>
    public static double DefaultPadValue(string input, bool isInteger) =>
        isInteger && input.EndsWith("labels", StringComparison.OrdinalIgnoreCase)
            ? IgnoredLabel
            : 0;

    /// <summary>Writes a tensor that fits within <see cref="MaxShape"/>.</summary>
    public void Write(TensorCell cell, Span<float> destination)
    {
        ArgumentNullException.ThrowIfNull(cell);
        var rank = MaxShape.Count;
        var elements = Elements;
        for (var axis = 0; axis < rank; axis++)
            destination[axis] = cell.LengthOf(axis);

        for (var digit = 0; digit < Digits; digit++)
        {
            var plane = destination.Slice(rank + (digit * elements), elements);
            plane.Fill(HasLargeIntegers ? DigitOf((long)PadValue, digit) : (float)PadValue);
            for (var start = 0; start < cell.Length; start += cell.Shape[^1])
            {
                var line = plane[OffsetOf(cell, start)..];
                for (var i = 0; i < cell.Shape[^1]; i++)
                    line[i] = HasLargeIntegers
                        ? DigitOf(cell.Integers?[start + i] ?? (long)cell[start + i], digit)
                        : (float)cell[start + i];
            }
        }
    }

    // The highest digit keeps the sign.
    private static float DigitOf(long value, int digit) =>
        (value >> (digit * DigitBits)) & (digit < 2 ? (1L << DigitBits) - 1 : -1);

    private int OffsetOf(TensorCell cell, int element)
    {
        var offset = 0;
        var stride = 1;
        for (var axis = MaxShape.Count - 1; axis >= 0; stride *= MaxShape[axis--])
        {
            (element, var index) = Math.DivRem(element, cell.Shape[axis]);
            offset += index * stride;
        }
        return offset;
    }
}
