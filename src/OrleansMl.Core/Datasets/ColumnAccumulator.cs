using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Datasets.Counting;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Datasets;

/// <summary>Accumulates one column's statistics for one split, row by row.</summary>
internal sealed class ColumnAccumulator(
    DatasetColumn column,
    StatisticsLimits limits,
    StatisticsBudget budget,
    int quantiles,
    int quantileCapacity
)
{
    // Elements sampled per row for a long vector's distribution. The sampled positions vary by row.
    private const int ElementsPerRow = 16;

    private readonly QuantileSketch? _sketch = quantiles > 0 ? new(quantileCapacity) : null;
    private readonly TextCounts _texts = new();
    private readonly Dictionary<long, long> _integers = [];
    private readonly long[] _pixels = new long[column.Kind == ColumnKind.Image ? 256 : 0];
    private readonly TensorExtents? _extents =
        column.Kind is ColumnKind.Tensor ? new(column.Name) : null;
    private IReadOnlyList<string>? _spanLabels;
    private long _false;
    private long _true;
    private bool _truncated;
    private Moments _moments;

    // Moments are computed relative to the first value, which preserves the variance of large, close numbers.
    private double _origin;
    private long _first;
    private long _minInteger = long.MaxValue;
    private long _maxInteger = long.MinValue;
    private double _minimum = double.PositiveInfinity;
    private double _maximum = double.NegativeInfinity;

    public long Count { get; private set; }

    public long Missing { get; private set; }

    public void AddMissing() => Missing++;

    // Hashes are not categories, so their values are not counted.
    public void AddImageFile() => Count++;

    public void AddNumber(double value)
    {
        if (Count++ == 0)
            _origin = value;
        AddValue(value, value - _origin);
    }

    /// <summary>Adds an integer, or a date in microseconds.</summary>
    public void AddInteger(long value)
    {
        if (Count++ == 0)
        {
            _first = value;
            _origin = value;
        }
        AddValue(value, Difference(value, _first));

        // Times and IDs mostly increase, so they need no lookup.
        var isBeyondAll = value > _maxInteger;
        _minInteger = Math.Min(_minInteger, value);
        _maxInteger = Math.Max(_maxInteger, value);
        if (isBeyondAll && _integers.Count >= limits.DistinctValues)
        {
            _truncated = true;
            return;
        }

        ref var count = ref CollectionsMarshal.GetValueRefOrNullRef(_integers, value);
        if (!Unsafe.IsNullRef(ref count))
            count++;
        else if (_integers.Count < limits.DistinctValues && budget.TryTake(0))
            _integers.Add(value, 1);
        else
            _truncated = true;
    }

    public void AddBoolean(bool value)
    {
        Count++;
        _true += Unsafe.BitCast<bool, byte>(value);
        _false += 1 - Unsafe.BitCast<bool, byte>(value);
    }

    public void AddText(string value)
    {
        Count++;
        if (_texts.TryIncrement(value))
            return;

        _spanLabels = SpanLabels.Add(_spanLabels, value);
        if (
            _texts.Count < limits.DistinctValues
            && value.Length <= limits.ValueLength
            && budget.TryTake(value.Length)
        )
            _texts.Add(value);
        else
            _truncated = true;
    }

    public void AddPixels(ReadOnlySpan<byte> pixels)
    {
        Count++;
        var histogram = _pixels;
        foreach (var pixel in pixels)
            histogram[pixel]++;
    }

    public void AddVector(ReadOnlySpan<float> values)
    {
        Count++;
        foreach (var value in values)
            AddMoments(value, value);
        var step = Math.Max(1, values.Length / ElementsPerRow);
        for (var i = (int)(Count % step); i < values.Length && _sketch is not null; i += step)
            _sketch.Add(values[i]);
    }

    public void AddTensor(TensorCell cell)
    {
        _extents!.Add(cell);
        if (cell.Integers is not { } integers)
        {
            AddVector(cell.Floats);
            return;
        }

        Count++;
        var step = Math.Max(1, integers.Length / ElementsPerRow);
        foreach (var (i, value) in integers.Index())
        {
            AddMoments(value, value);
            _minInteger = Math.Min(_minInteger, value);
            _maxInteger = Math.Max(_maxInteger, value);
            if (i % step == Count % step)
                _sketch?.Add(value);
        }
    }

    public ColumnStatistics ToStatistics()
    {
        var (moments, minimum, maximum) =
            column.Kind == ColumnKind.Image ? OfPixels() : (_moments, _minimum, _maximum);
        var known = moments.Count > 0;
        var isInteger = _minInteger <= _maxInteger && _extents is not { HasFloats: true };
        return ValueCounts.Trim(
            new ColumnStatistics
            {
                Column = column.Name,
                Count = Count,
                Missing = Missing,
                Minimum = known ? minimum : null,
                Maximum = known ? maximum : null,
                MinimumText = isInteger ? Text(_minInteger) : null,
                MaximumText = isInteger ? Text(_maxInteger) : null,
                Mean = known ? _origin + moments.Mean : null,
                StandardDeviation = known ? moments.StandardDeviation : null,
                Values = _truncated
                    ? [.. ValueCounts.Sort(Values()).Take(limits.KeptWhenTruncated)]
                    : ValueCounts.SortAll([.. Values()]),
                ValuesTruncated = _truncated,
                Quantiles = Quantiles(),
                MinimumShape = _extents?.Minimum,
                MaximumShape = _extents?.Maximum,
                Elements = _extents?.Elements,
                SpanLabels = _spanLabels,
            },
            limits
        );
    }

    // Exact if the difference fits in 64 bits.
    private static double Difference(long value, long from)
    {
        var difference = unchecked(value - from);
        return ((value ^ from) & (value ^ difference)) < 0 ? (double)value - from : difference;
    }

    private string Text(long value) =>
        column.Kind == ColumnKind.Date
            ? DatasetDates.Format(value)
            : value.ToString(CultureInfo.InvariantCulture);

    private void AddValue(double value, double fromOrigin)
    {
        AddMoments(value, fromOrigin);
        _sketch?.Add(value);
    }

    private void AddMoments(double value, double fromOrigin)
    {
        _moments.Add(fromOrigin);
        if (value < _minimum)
            _minimum = value;
        if (value > _maximum)
            _maximum = value;
    }

    private (Moments, double, double) OfPixels()
    {
        var moments = default(Moments);
        for (var value = 0; value < _pixels.Length; value++)
            moments = moments.Combine(Moments.Of(_pixels[value], value / 255.0, 0));
        var lowest = Array.FindIndex(_pixels, n => n > 0);
        var highest = Array.FindLastIndex(_pixels, n => n > 0);
        return (moments, lowest / 255.0, highest / 255.0);
    }

    private IReadOnlyList<QuantilePoint> Quantiles()
    {
        if (_sketch is null)
            return [];
        if (column.Kind != ColumnKind.Image)
            return _sketch.ToPoints(quantiles);
        return QuantilePoints.Thin(
            QuantilePoints.Of(
                _pixels
                    .Select((count, value) => (value / 255.0, count))
                    .Where(pixel => pixel.count > 0)
            ),
            quantiles
        );
    }

    private IEnumerable<ValueCount> Values()
    {
        foreach (var (value, count) in _texts.GetCounts())
            yield return new ValueCount { Value = value, Count = count };
        foreach (var (value, count) in _integers)
            yield return new ValueCount { Value = Text(value), Count = count };
        if (_false > 0)
            yield return new ValueCount { Value = "false", Count = _false };
        if (_true > 0)
            yield return new ValueCount { Value = "true", Count = _true };
    }
}
