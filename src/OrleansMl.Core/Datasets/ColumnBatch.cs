using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>A column's values for some rows; which array is set follows from the column's kind.</summary>
public sealed record ColumnBatch
{
    /// <summary>Number and Integer-as-number: a value a row, NaN where missing.</summary>
    public double[]? Numbers { get; init; }

    /// <summary>Integer: a value a row; see <see cref="Missing"/>.</summary>
    public long[]? Integers { get; init; }

    /// <summary>Boolean: a value a row; see <see cref="Missing"/>.</summary>
    public bool[]? Booleans { get; init; }

    /// <summary>Text: a value a row, null where missing.</summary>
    public string?[]? Texts { get; init; }

    /// <summary>Image: height × width × channels bytes a row, rows one after the other.</summary>
    public byte[]? Pixels { get; init; }

    /// <summary>Vector: length floats a row, rows one after the other.</summary>
    public float[]? Vectors { get; init; }

    /// <summary>Integer and Boolean columns that are nullable: which rows lack a value.</summary>
    public bool[]? Missing { get; init; }

    /// <summary>Room for single values, any of which may be missing.</summary>
    public static ColumnBatch Of(ColumnKind kind, int rows) =>
        kind switch
        {
            ColumnKind.Number => new() { Numbers = new double[rows] },
            ColumnKind.Text or ColumnKind.ImageFile => new() { Texts = new string?[rows] },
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

    /// <summary>Several batches of one column as one.</summary>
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

    /// <summary>Says that a row has no value, where there is room for that.</summary>
    public void Miss(int row)
    {
        if (Missing is { } missing)
            missing[row] = true;
        else if (Numbers is { } numbers)
            numbers[row] = double.NaN;
    }
}
