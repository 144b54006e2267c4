using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Arrays;

/// <summary>Derives the schema of a tensor column from its statistics, because only all rows together show it.</summary>
public static class TensorColumns
{
    /// <summary>The <see cref="DatasetColumn.Datatype"/> of integers.</summary>
    public const string Integers = "INT64";

    /// <summary>The <see cref="DatasetColumn.Datatype"/> of floats.</summary>
    public const string Floats = "FP32";

    /// <summary>The length of a dimension that varies by row.</summary>
    public const int Variable = -1;

    /// <summary>A 32-bit float holds an integer exactly if its magnitude is below this.</summary>
    public const int ExactFloatLimit = 1 << 24;

    /// <summary>Returns a column as a tensor column whose shape is not known yet.</summary>
    public static DatasetColumn Unmeasured(DatasetColumn column) =>
        column with
        {
            Kind = ColumnKind.Tensor,
            Shape = [Variable],
        };

    /// <summary>Returns the largest length of each dimension in some splits of a column.</summary>
    public static IReadOnlyList<int> LargestShape(IEnumerable<ColumnStatistics> splits) =>
        splits.Aggregate((IReadOnlyList<int>?)null, (shape, split) =>
            TensorExtents.Merge(shape, split.MaximumShape, Math.Max)
        ) ?? [0];

    /// <summary>
    /// Returns an imported tensor column with its shape and datatype. It becomes a vector, which every kind of model can read, if that
    /// loses nothing and no tensor was asked for.
    /// </summary>
    /// <param name="column">The column as it was read.</param>
    /// <param name="splits">Its statistics, including the earlier rows.</param>
    /// <param name="requested">The kind that the import's options name.</param>
    /// <param name="earlier">The column in the version that the import appends to.</param>
    /// <exception cref="InvalidInputException">The rows have different ranks, or do not fit a vector although they must.</exception>
    public static DatasetColumn Measure(
        DatasetColumn column,
        IReadOnlyList<ColumnStatistics> splits,
        ColumnKind? requested,
        DatasetColumn? earlier
    )
    {
        ArgumentNullException.ThrowIfNull(column);
        var filled = splits.Where(split => split.Elements > 0).ToList();
        if (
            filled.Select(split => split.MaximumShape!.Count).Distinct().ToList()
            is [var first, var other, ..]
        )
            throw TensorExtents.MixedRanks(column.Name, first, other);

        var largest = LargestShape(splits);
        var isInteger = filled.TrueForAll(split => split.MinimumText is not null);
        var tensor = column with
        {
            Datatype = isInteger ? Integers : Floats,
            Shape =
            [
                .. largest.Select(
                    (length, axis) => IsConstant(splits, axis, length) ? length : Variable
                ),
            ],
        };
        if (requested is ColumnKind.Tensor || earlier?.Kind is ColumnKind.Tensor)
            return tensor;

        var isExact =
            !isInteger
            || filled.TrueForAll(split =>
                split is { Minimum: > -ExactFloatLimit, Maximum: < ExactFloatLimit }
            );
        if (isExact && tensor is { Shape: [> 0], Nullable: false })
            return tensor with { Kind = ColumnKind.Vector, Datatype = isInteger ? Integers : null };

        // Embeddings of another length are more likely a mistake than sequences.
        return requested is ColumnKind.Vector || earlier is { Datatype: null }
            ? throw new InvalidInputException(
                $"Column '{column.Name}' must be {(earlier is null ? "Vector" : DatasetSchemas.Describe(earlier))}, got {DatasetSchemas.Describe(tensor)}. A vector has one length, no missing rows and no integers beyond 16,777,215. To lift these limits, import with --column {column.Name}=tensor."
            )
            : tensor;
    }

    /// <summary>Returns the statistics of a vector column as those of the tensor column that an append makes of it.</summary>
    public static ColumnStatistics Widen(ColumnStatistics statistics, DatasetColumn vector)
    {
        ArgumentNullException.ThrowIfNull(statistics);
        ArgumentNullException.ThrowIfNull(vector);
        return statistics with
        {
            MinimumShape = vector.Shape,
            MaximumShape = vector.Shape,
            Elements = statistics.Count * vector.Shape[0],
            MinimumText = Text(statistics.Minimum),
            MaximumText = Text(statistics.Maximum),
        };

        string? Text(double? value) =>
            vector.Datatype is Integers
                ? value?.ToString("F0", CultureInfo.InvariantCulture)
                : null;
    }

    /// <summary>Returns a row of a vector column as a tensor.</summary>
    public static TensorCell CellOf(DatasetColumn column, ReadOnlySpan<float> vector)
    {
        ArgumentNullException.ThrowIfNull(column);
        return column.Datatype is Integers
            ? new([vector.Length], Array.ConvertAll(vector.ToArray(), value => (long)value))
            : new([vector.Length], vector.ToArray());
    }

    /// <summary>Returns a row of a vector or tensor column; null if it is missing.</summary>
    public static TensorCell? CellOf(DatasetColumn column, ColumnBatch values, int row)
    {
        ArgumentNullException.ThrowIfNull(column);
        ArgumentNullException.ThrowIfNull(values);
        return values.Tensors is { } tensors
            ? tensors[row]
            : CellOf(column, values.Vectors.AsSpan(row * column.Shape[0], column.Shape[0]));
    }

    private static bool IsConstant(IReadOnlyList<ColumnStatistics> splits, int axis, int length) =>
        length > 0
        && splits.All(split =>
            split.Count == 0 || split.MinimumShape!.ElementAtOrDefault(axis) == length
        );
}
