using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Datasets;

/// <summary>Computes statistics by split and column in one pass with bounded memory. Not thread-safe.</summary>
public sealed class DatasetStatistics
{
    private readonly IReadOnlyList<DatasetColumn> _schema;
    private readonly StatisticsLimits _limits;
    private readonly ColumnAccumulator[][] _splits;
    private readonly long[] _rows;

    public DatasetStatistics(IReadOnlyList<DatasetColumn> schema, StatisticsLimits limits)
    {
        _schema = schema;
        _limits = limits;
        _rows = new long[DatasetSplits.Names.Count];
        var budget = new StatisticsBudget(limits.BytesOfDistinctValues);
        _splits =
        [
            .. DatasetSplits.Names.Select(
                (_, split) =>
                    schema
                        .Select(c => new ColumnAccumulator(
                            c,
                            limits,
                            budget,
                            limits.QuantilesOf(schema.Count, split),
                            Math.Clamp(
                                limits.QuantileMemory / (schema.Count * DatasetSplits.Names.Count),
                                64,
                                limits.QuantileCapacity
                            )
                        ))
                        .ToArray()
            ),
        ];
    }

    /// <summary>Whether any row so far lacks a value of a column.</summary>
    public bool HasMissing(int column) => _splits.Any(s => s[column].Missing > 0);

    /// <summary>Adds rows; the batch has every column of the schema in its order.</summary>
    public void Add(DatasetBatch batch) => Add(batch, includes: null);

    /// <summary>Adds the rows that <paramref name="includes"/> accepts, or all rows if it is null.</summary>
    public void Add(DatasetBatch batch, Func<int, bool>? includes)
    {
        for (var row = 0; row < batch.Rows; row++)
        {
            if (includes is null || includes(row))
                _rows[batch.Splits[row]]++;
        }
        for (var i = 0; i < _schema.Count; i++)
            AddColumn(i, _schema[i], batch.Columns[i], batch, includes);
    }

    /// <summary>Returns the statistics of the non-empty splits.</summary>
    public IReadOnlyList<SplitStatistics> ToStatistics() =>
        ValueCounts.TrimAll(
            [
                .. Enumerable
                    .Range(0, _splits.Length)
                    .Where(s => _rows[s] > 0)
                    .Select(s => new SplitStatistics
                    {
                        Split = DatasetSplits.Names[s],
                        Rows = _rows[s],
                        Columns = [.. _splits[s].Select(c => c.ToStatistics())],
                    }),
            ],
            _limits
        );

    /// <summary>Merges the statistics of two row sets. Exact, except for values that either side truncated.</summary>
    public static IReadOnlyList<SplitStatistics> Combine(
        IReadOnlyList<SplitStatistics> left,
        IReadOnlyList<SplitStatistics> right,
        StatisticsLimits limits
    )
    {
        var combined = new List<SplitStatistics>();
        for (var split = 0; split < DatasetSplits.Names.Count; split++)
        {
            var name = DatasetSplits.Names[split];
            var a = left.FirstOrDefault(s => s.Split == name);
            var b = right.FirstOrDefault(s => s.Split == name);
            if (a is null || b is null)
            {
                if ((a ?? b) is { } only)
                    combined.Add(only);
                continue;
            }
            combined.Add(
                new SplitStatistics
                {
                    Split = name,
                    Rows = a.Rows + b.Rows,
                    Columns =
                    [
                        .. a.Columns.Zip(b.Columns, (x, y) =>
                            Combine(x, y, limits) with
                            {
                                Quantiles = CombineQuantiles(
                                    x,
                                    y,
                                    limits.QuantilesOf(a.Columns.Count, split)
                                ),
                            }
                        ),
                    ],
                }
            );
        }
        return ValueCounts.TrimAll(combined, limits);
    }

    private static ColumnStatistics Combine(
        ColumnStatistics a,
        ColumnStatistics b,
        StatisticsLimits limits
    )
    {
        var moments = MomentsOf(a).Combine(MomentsOf(b));
        var known = moments.Count > 0;
        // An Integer column widened to Number loses its value counts.
        var counted = HasCountedValues(a) && HasCountedValues(b);
        return ValueCounts.Trim(
            new ColumnStatistics
            {
                Column = a.Column,
                Count = a.Count + b.Count,
                Missing = a.Missing + b.Missing,
                Minimum = known
                    ? Math.Min(
                        a.Minimum ?? double.PositiveInfinity,
                        b.Minimum ?? double.PositiveInfinity
                    )
                    : null,
                Maximum = known
                    ? Math.Max(
                        a.Maximum ?? double.NegativeInfinity,
                        b.Maximum ?? double.NegativeInfinity
                    )
                    : null,
                MinimumText = Extreme(a, b, c => c.MinimumText, -1),
                MaximumText = Extreme(a, b, c => c.MaximumText, 1),
                Mean = known ? moments.Mean : null,
                StandardDeviation = known ? moments.StandardDeviation : null,
                MinimumShape = TensorExtents.Merge(a.MinimumShape, b.MinimumShape, Math.Min),
                MaximumShape = TensorExtents.Merge(a.MaximumShape, b.MaximumShape, Math.Max),
                Elements = a.Elements + b.Elements,
                SpanLabels = SpanLabels.Merge([a.SpanLabels, b.SpanLabels]),
                Values = counted ? ValueCounts.Combine(a.Values, b.Values) : [],
                ValuesTruncated = counted && (a.ValuesTruncated || b.ValuesTruncated),
            },
            limits
        );
    }

    private static bool HasCountedValues(ColumnStatistics column) =>
        column.Count == 0 || column.Values.Count > 0 || column.ValuesTruncated;

    // Unknown if a non-empty side lacks the string: its statistics predate the field, or it has another numeric kind.
    private static string? Extreme(
        ColumnStatistics a,
        ColumnStatistics b,
        Func<ColumnStatistics, string?> of,
        int sign
    )
    {
        if (WeightOf(a) == 0 || WeightOf(b) == 0)
            return of(WeightOf(a) == 0 ? b : a);
        if (of(a) is not { } x || of(b) is not { } y)
            return null;
        var order =
            long.TryParse(x, CultureInfo.InvariantCulture, out var left)
            && long.TryParse(y, CultureInfo.InvariantCulture, out var right)
                ? left.CompareTo(right)
                : string.CompareOrdinal(x, y);
        return order * sign >= 0 ? x : y;
    }

    private static IReadOnlyList<QuantilePoint> CombineQuantiles(
        ColumnStatistics a,
        ColumnStatistics b,
        int max
    )
    {
        // One side's quantiles alone would misrepresent the combined data.
        var unknown =
            (a.Count > 0 && a.Quantiles.Count == 0) || (b.Count > 0 && b.Quantiles.Count == 0);
        return unknown || max == 0 ? [] : QuantilePoints.Combine(a.Quantiles, b.Quantiles, max);
    }

    // Weighting by rows equals weighting by elements unless the rows differ in size.
    private static long WeightOf(ColumnStatistics column) => column.Elements ?? column.Count;

    private static Moments MomentsOf(ColumnStatistics column) =>
        column.Mean is { } mean
            ? Moments.Of(WeightOf(column), mean, column.StandardDeviation ?? 0)
            : default;

    private static void AddNumbers(
        ReadOnlySpan<double> numbers,
        byte[] splits,
        ColumnAccumulator[] sums
    )
    {
        for (var row = 0; row < numbers.Length; row++)
        {
            if (double.IsNaN(numbers[row]))
                sums[splits[row]].AddMissing();
            else
                sums[splits[row]].AddNumber(numbers[row]);
        }
    }

    private void AddColumn(
        int index,
        DatasetColumn column,
        ColumnBatch values,
        DatasetBatch batch,
        Func<int, bool>? includes
    )
    {
        var width = column.Shape.Aggregate(1, (a, b) => a * b);
        var sums = Array.ConvertAll(_splits, split => split[index]);
        if (column.Kind is ColumnKind.Number && includes is null)
        {
            AddNumbers(values.Numbers.AsSpan(0, batch.Rows), batch.Splits, sums);
            return;
        }

        for (var row = 0; row < batch.Rows; row++)
        {
            if (includes is not null && !includes(row))
                continue;
            var sum = sums[batch.Splits[row]];
            var missing = values.Missing is { } flags && flags[row];
            switch (column.Kind)
            {
                case ColumnKind.Number when !double.IsNaN(values.Numbers![row]):
                    sum.AddNumber(values.Numbers[row]);
                    break;
                case (ColumnKind.Integer or ColumnKind.Date) when !missing:
                    sum.AddInteger(values.Integers![row]);
                    break;
                case ColumnKind.Boolean when !missing:
                    sum.AddBoolean(values.Booleans![row]);
                    break;
                case ColumnKind.Text when values.Texts![row] is { } text:
                    sum.AddText(text);
                    break;
                case ColumnKind.ImageFile when values.Texts![row] is not null:
                    sum.AddImageFile();
                    break;
                case ColumnKind.Image:
                    sum.AddPixels(values.Pixels.AsSpan(row * width, width));
                    break;
                case ColumnKind.Vector:
                    sum.AddVector(values.Vectors.AsSpan(row * width, width));
                    break;
                case ColumnKind.Tensor when values.Tensors![row] is { } cell:
                    sum.AddTensor(cell);
                    break;
                default:
                    sum.AddMissing();
                    break;
            }
        }
    }
}
