using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Arrays;

namespace OrleansMl.Core.Datasets;

/// <summary>A column's values for a batch of rows. The column's kind determines which array is set.</summary>
public sealed record ColumnBatch
{
    /// <summary>Number and Integer-as-number: one value per row, NaN if missing.</summary>
    public double[]? Numbers { get; init; }

    /// <summary>Integer: one value per row; see <see cref="Missing"/>.</summary>
    public long[]? Integers { get; init; }

    /// <summary>Boolean: one value per row; see <see cref="Missing"/>.</summary>
    public bool[]? Booleans { get; init; }

    /// <summary>Text: one value per row, null if missing.</summary>
    public string?[]? Texts { get; init; }

    /// <summary>Image: height × width × channels bytes per row, stored contiguously.</summary>
    public byte[]? Pixels { get; init; }

    /// <summary>Vector: a fixed number of floats per row, stored contiguously.</summary>
    public float[]? Vectors { get; init; }

    /// <summary>Tensor: one value per row, null if missing.</summary>
    public TensorCell?[]? Tensors { get; init; }

    /// <summary>The missing-value mask of a nullable Integer or Boolean column.</summary>
    public bool[]? Missing { get; init; }

    /// <summary>Allocates a batch of nullable scalar values.</summary>
    public static ColumnBatch Of(ColumnKind kind, int rows) =>
        kind switch
        {
            ColumnKind.Number => new() { Numbers = new double[rows] },
            ColumnKind.Text or ColumnKind.ImageFile => new() { Texts = new string?[rows] },
            ColumnKind.Tensor => new() { Tensors = new TensorCell?[rows] },
            ColumnKind.Boolean => new() { Booleans = new bool[rows], Missing = new bool[rows] },
            ColumnKind.Integer or ColumnKind.Date => new()
            {
                Integers = new long[rows],
                Missing = new bool[rows],
            },
            _ => throw new ArgumentOutOfRangeException(
                nameof(kind),
                kind,
                "This column kind does not support missing values."
            ),
        };

    /// <summary>Allocates a batch whose values are all missing.</summary>
    public static ColumnBatch OfMissing(ColumnKind kind, int rows)
    {
        var values = Of(kind, rows);
        values.Missing.AsSpan().Fill(true);
        values.Numbers.AsSpan().Fill(double.NaN);
        return values;
    }

    /// <summary>Concatenates batches of one column.</summary>
    public static ColumnBatch Join(IReadOnlyList<ColumnBatch> parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        return parts.Count == 1
            ? parts[0]
            : new ColumnBatch
            {
                Numbers = Join(parts, part => part.Numbers),
                Integers = Join(parts, part => part.Integers),
                Booleans = Join(parts, part => part.Booleans),
                Texts = Join(parts, part => part.Texts),
                Pixels = Join(parts, part => part.Pixels),
                Vectors = Join(parts, part => part.Vectors),
                Tensors = Join(parts, part => part.Tensors),
                Missing = Join(parts, part => part.Missing),
            };
    }

    private static T[]? Join<T>(IReadOnlyList<ColumnBatch> parts, Func<ColumnBatch, T[]?> of)
    {
        if (parts.Count == 0 || of(parts[0]) is null)
            return null;
        var joined = new T[parts.Sum(part => of(part)!.Length)];
        var end = 0;
        foreach (var part in parts)
        {
            of(part)!.CopyTo(joined, end);
            end += of(part)!.Length;
        }
        return joined;
    }

    /// <summary>Copies consecutive rows.</summary>
    /// <param name="capacity">The number of rows for which the arrays have room.</param>
    public ColumnBatch Slice(int start, int rows, int capacity)
    {
        return new()
        {
            Numbers = Cut(Numbers),
            Integers = Cut(Integers),
            Booleans = Cut(Booleans),
            Texts = Cut(Texts),
            Tensors = Cut(Tensors),
            Missing = Cut(Missing),
            Pixels = Cut(Pixels),
            Vectors = Cut(Vectors),
        };

        T[]? Cut<T>(T[]? values)
        {
            var width = (values?.Length ?? 0) / capacity;
            return values?[(start * width)..((start + rows) * width)];
        }
    }

    /// <summary>Reads a row's value as a number; NaN if it is missing or of another kind.</summary>
    public double NumberAt(int row) =>
        Missing?[row] == true ? double.NaN
        : Numbers is { } numbers ? numbers[row]
        : Integers is { } integers ? integers[row]
        : Booleans is { } flags ? (flags[row] ? 1 : 0)
        : double.NaN;

    /// <summary>Marks a row as missing, if the batch can represent that.</summary>
    public void SetMissing(int row)
    {
        if (Missing is { } missing)
            missing[row] = true;
        else if (Numbers is { } numbers)
            numbers[row] = double.NaN;
    }
}
