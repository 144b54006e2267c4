using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Browsing;

/// <summary>Collects the values of one column in one group of rows, such as a split or a version. Not thread-safe.</summary>
internal sealed class ColumnValues(DatasetColumn column)
{
    public const int MaxCategories = 10_000;
    private const int MaxCategoryLength = 200;

    private readonly List<double> _numbers = [];
    private readonly int _width = column.Shape.Aggregate(1, (a, b) => a * b);
    private bool _isSorted;

    public DatasetColumn Column => column;

    public long Missing { get; private set; }

    public long Count => _numbers.Count;

    /// <summary>The counts of text and boolean values.</summary>
    public Dictionary<string, long> Categories { get; } = [];

    /// <summary>Whether some values are absent from <see cref="Categories"/>.</summary>
    public bool IsTruncated { get; private set; }

    /// <summary>One number per value, ascending: the value itself, the length of a text or tensor, or the mean of an image or vector.</summary>
    public ReadOnlySpan<double> Sorted
    {
        get
        {
            if (!_isSorted)
                _numbers.Sort();
            _isSorted = true;
            return CollectionsMarshal.AsSpan(_numbers);
        }
    }

    public void Add(ColumnBatch values, int row)
    {
        var number = NumberOf(values, row);
        if (!double.IsFinite(number))
        {
            Missing++;
            return;
        }

        _numbers.Add(number);
        _isSorted = false;
        if (column.Kind is ColumnKind.Text)
            AddCategory(values.Texts![row]!);
        else if (column.Kind is ColumnKind.Boolean)
            AddCategory(CategoryText.Of(null, values.Booleans![row]));
    }

    /// <summary>Returns the smallest number that at least this fraction of the numbers do not exceed.</summary>
    public double Quantile(double fraction) =>
        Sorted[Math.Clamp((int)Math.Ceiling(fraction * Count) - 1, 0, (int)Count - 1)];

    /// <summary>Counts the numbers that are less than a limit.</summary>
    public int CountBelow(double limit) => OrderStatistics.CountBelow(Sorted, limit);

    /// <summary>Returns the different numbers in ascending order, but no more than a limit.</summary>
    public List<double> Distinct(int limit)
    {
        List<double> distinct = [];
        for (var at = 0; at < Count && distinct.Count < limit; )
        {
            distinct.Add(Sorted[at]);
            at = CountBelow(Math.BitIncrement(Sorted[at]));
        }
        return distinct;
    }

    private void AddCategory(string value)
    {
        if (Categories.TryGetValue(value, out var count))
            Categories[value] = count + 1;
        else if (Categories.Count < MaxCategories && value.Length <= MaxCategoryLength)
            Categories[value] = 1;
        else
            IsTruncated = true;
    }

    private double NumberOf(ColumnBatch values, int row) =>
        column.Kind switch
        {
            _ when values.Missing?[row] is true => double.NaN,
            ColumnKind.Number => values.Numbers![row],
            ColumnKind.Integer or ColumnKind.Date => values.Integers![row],
            ColumnKind.Boolean => values.Booleans![row] ? 1 : 0,
            ColumnKind.Text => values.Texts![row]?.Length ?? double.NaN,
            ColumnKind.ImageFile => values.Texts![row] is null ? double.NaN : 0,
            ColumnKind.Tensor => values.Tensors![row]?.Length ?? double.NaN,
            ColumnKind.Image => Mean(values.Pixels.AsSpan(row * _width, _width)),
            _ => Mean(values.Vectors.AsSpan(row * _width, _width)),
        };

    private static double Mean(ReadOnlySpan<byte> pixels)
    {
        var sum = 0L;
        foreach (var pixel in pixels)
            sum += pixel;
        return (double)sum / pixels.Length;
    }

    private static double Mean(ReadOnlySpan<float> elements)
    {
        var sum = 0.0;
        foreach (var element in elements)
            sum += element;
        return sum / elements.Length;
    }
}
