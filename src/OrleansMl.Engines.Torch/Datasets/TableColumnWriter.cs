using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Writes dataset values to a table column: imputes missing values, scales numbers and looks up strings.</summary>
internal static class TableColumnWriter
{
    /// <summary>A number as it was imported; NaN where missing.</summary>
    public static double RawNumber(ColumnBatch column, int row)
    {
        if (column.Numbers is { } numbers)
            return numbers[row];
        if (IsMissing(column, row))
            return double.NaN;
        return column.Integers is { } integers ? integers[row]
            : column.Booleans![row] ? 1
            : 0;
    }

    /// <summary>An integer or timestamp as imported; long.MinValue if missing.</summary>
    public static long RawInteger(ColumnBatch column, int row) =>
        IsMissing(column, row) ? long.MinValue : column.Integers![row];

    /// <summary>A flag as it was imported; null where missing.</summary>
    public static bool? RawFlag(ColumnBatch column, int row)
    {
        if (IsMissing(column, row))
            return null;
        return column.Booleans is { } booleans ? booleans[row] : column.Integers![row] != 0;
    }

    /// <summary>Returns a row's time; negative infinity if it is missing.</summary>
    public static double TimeKey(ColumnBatch column, int row) =>
        SplitKeys.TimeOf(column, row) ?? double.NegativeInfinity;

    /// <summary>Returns a code of a row's group; negative infinity if it is missing.</summary>
    public static double GroupKey(ColumnBatch column, int row) =>
        // 53 bits fit a double exactly, so that neighboring 64-bit IDs keep distinct codes.
        SplitKeys.GroupOf(column, row)
            is { } hash
            ? hash % ((1UL << 53) - 111)
            : double.NegativeInfinity;

    /// <summary>Writes one dense input's floats.</summary>
    public static void WriteDense(
        InputTransform transform,
        ColumnBatch column,
        int row,
        Span<float> destination
    )
    {
        switch (transform)
        {
            case NumberTransform number:
                var scaled = number.Datatype switch
                {
                    "FP32" or "FP64" => number.Apply(RawNumber(column, row)),
                    _ when IsMissing(column, row) => number.Apply(double.NaN),
                    _ => number.Apply(column.Integers![row]),
                };
                var isMissing = number.FlagsMissing && double.IsNaN(RawNumber(column, row));
                number.Write(scaled, isMissing, destination);
                break;
            case DateTransform date:
                date.Write(RawInteger(column, row), destination);
                break;
            case TextTransform text:
                text.Write(column.Texts![row], destination);
                break;
            case TokenTransform tokens:
                tokens.Write(column.Texts![row], destination);
                break;
            case TensorTransform tensor:
                tensor.Write(column.Tensors![row]!, destination);
                break;
            case BinaryTransform binary:
                destination[0] = RawFlag(column, row) ?? binary.Fill ? 1 : 0;
                break;
            case VectorTransform vector:
                var values = column.Vectors.AsSpan(row * vector.Length, vector.Length);
                for (var i = 0; i < values.Length; i++)
                    destination[i] = (values[i] - vector.Shift[i]) / vector.Scale[i];
                break;
            default:
                throw new NotSupportedException($"{transform.GetType().Name} is not dense.");
        }
    }

    /// <summary>Checks whether a row is positive for a head.</summary>
    public static bool IsTrue(HeadPlan head, ColumnBatch column, int row, long place) =>
        head.Tag is { } tag
            ? tag.IsIn(column.Texts![row]!)
            : RequiredNumber(head, column, row, place) != 0;

    /// <summary>Returns a target that must be present, less its output's offset.</summary>
    /// <exception cref="InvalidInputException">The value is missing or not finite.</exception>
    public static float RequiredNumber(HeadPlan head, ColumnBatch column, int row, long place)
    {
        var value = (float)(RawNumber(column, row) - (head.TargetOffset ?? 0));
        return float.IsFinite(value)
            ? value
            : throw new InvalidInputException(
                $"The target column '{head.Column}' has {(float.IsNaN(value) ? "a missing value" : "an infinite value")} in row {place} of the dataset. Import the dataset without such rows."
            );
    }

    /// <summary>Whether a row has no value.</summary>
    public static bool IsMissing(ColumnBatch column, int row) =>
        (column.Missing?[row] ?? false)
        || (column.Tensors is { } tensors && tensors[row] is null)
        || (column.Texts is { } texts && texts[row] is null)
        || (column.Numbers is { } numbers && double.IsNaN(numbers[row]));
}
