using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Reports.Performance.Slices;

/// <summary>
/// A column's rows in a few bins: frequent categories, or ranges of numbers. The bins do not depend on the model's errors, which keeps tests
/// on them valid. After the bins of values come one for rare categories and one for missing values.
/// </summary>
internal sealed class BinnedColumn
{
    /// <summary>The quantiles are estimated from about this many rows.</summary>
    private const int SampleRows = 2_000;

    private static readonly double[] SliceQuantiles =
    [
        0.05,
        0.1,
        0.2,
        0.3,
        0.4,
        0.5,
        0.6,
        0.7,
        0.8,
        0.9,
        0.95,
    ];

    private readonly DatasetColumn _column;
    private readonly string[] _categories = [];

    /// <summary>The lowest value of each bin but the first.</summary>
    private readonly double[] _edges = [];

    private BinnedColumn(DatasetColumn column, string?[] values, int maxCategories)
    {
        _column = column;
        _categories =
        [
            .. values
                .OfType<string>()
                .CountBy(value => value, StringComparer.Ordinal)
                .OrderByDescending(count => count.Value)
                .ThenBy(count => count.Key, StringComparer.Ordinal)
                .Take(maxCategories)
                .Select(count => count.Key),
        ];
        ValueBins = _categories.Length;

        var bins = _categories.Index().ToDictionary(bin => bin.Item, bin => bin.Index);
        Bins = Array.ConvertAll(values, value =>
            (byte)(value is null ? MissingBin : bins.GetValueOrDefault(value, RareBin))
        );
    }

    private BinnedColumn(DatasetColumn column, double[] values, IReadOnlyList<double> quantiles)
    {
        _column = column;
        IsOrdered = true;
        _edges = FindEdges(values, quantiles);
        ValueBins = _edges.Length + 1;
        Bins = Array.ConvertAll(values, value => (byte)BinOf(value));
    }

    /// <summary>Each row's bin.</summary>
    public byte[] Bins { get; }

    /// <summary>The number of bins that hold categories or ranges.</summary>
    public int ValueBins { get; }

    /// <summary>Whether neighboring bins hold neighboring values.</summary>
    public bool IsOrdered { get; }

    public int RareBin => ValueBins;

    public int MissingBin => ValueBins + 1;

    /// <summary>The number of all bins.</summary>
    public int Count => ValueBins + 2;

    private bool IsExpression { get; init; }

    /// <summary>Returns a column's name as an SQL identifier.</summary>
    public static string Quote(string name) =>
        name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_') && !char.IsAsciiDigit(name[0])
            ? name
            : $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>Bins the values of an SQL expression for the search for weak slices.</summary>
    public static BinnedColumn OfExpression(string expression, ColumnKind kind, double[] values) =>
        new(new DatasetColumn { Name = expression, Kind = kind }, values, SliceQuantiles)
        {
            IsExpression = true,
        };

    /// <summary>Bins a column for the search for weak slices; null if its rows are images or vectors.</summary>
    public static BinnedColumn? ForSlices(DatasetColumn column, ColumnBatch values, int rows) =>
        column.Kind switch
        {
            ColumnKind.Image or ColumnKind.ImageFile or ColumnKind.Vector or ColumnKind.Tensor =>
                null,
            ColumnKind.Text or ColumnKind.Boolean => new(column, Texts(column, values, rows), 60),
            _ => new(column, Numbers(values, rows), SliceQuantiles),
        };

    /// <summary>Bins a column into groups: its values, or the quintiles of a numeric column with many. Null for images and vectors.</summary>
    public static BinnedColumn? ForGroups(DatasetColumn column, ColumnBatch values, int rows)
    {
        const int MaxGroups = 60;
        const int MaxNumbers = 24;
        if (
            column.Kind
            is ColumnKind.Image
                or ColumnKind.ImageFile
                or ColumnKind.Vector
                or ColumnKind.Tensor
        )
            return null;

        var isRanged =
            column.Kind is not (ColumnKind.Text or ColumnKind.Boolean)
            && Numbers(values, rows).Where(double.IsFinite).Distinct().Skip(MaxNumbers).Any();
        return isRanged
            ? new(column, Numbers(values, rows), [0.2, 0.4, 0.6, 0.8])
            : new(column, Texts(column, values, rows), MaxGroups);
    }

    /// <summary>Lists the ranges of bins that a short condition can describe.</summary>
    public IEnumerable<BinRange> Ranges()
    {
        for (var from = 0; from < ValueBins; from++)
        for (var to = from + 1; to <= (IsOrdered ? ValueBins : from + 1); to++)
            yield return new BinRange(from, to);
        yield return new BinRange(MissingBin, Count);
    }

    /// <summary>Describes a range as an SQL condition, which a comparison of versions accepts as a slice.</summary>
    public string Describe(BinRange range)
    {
        var name = IsExpression ? _column.Name : Quote(_column.Name);
        if (range.From == MissingBin)
            return $"{name} is null";
        if (!IsOrdered)
            return $"{name} = {CategoryLiteral(_categories[range.From])}";

        return (range.From > 0, range.To < ValueBins) switch
        {
            (true, true)
                when _column.Kind is ColumnKind.Integer
                    && _edges[range.To - 1] - _edges[range.From - 1] == 1 =>
                $"{name} = {Literal(range.From)}",
            (true, true) => $"{name} >= {Literal(range.From)} and {name} < {Literal(range.To)}",
            (true, false) => $"{name} >= {Literal(range.From)}",
            (false, true) => $"{name} < {Literal(range.To)}",
            _ => $"{name} is not null",
        };
    }

    /// <summary>Names one bin, without the column's name.</summary>
    public string Label(int bin) =>
        bin switch
        {
            _ when bin == MissingBin => "(missing)",
            _ when bin == RareBin => "(other values)",
            _ when !IsOrdered => _categories[bin],
            _ when ValueBins == 1 => "(any value)",
            0 => $"under {Edge(1)}",
            _ when bin == ValueBins - 1 => $"{Edge(bin)} or more",
            _ => $"{Edge(bin)} to under {Edge(bin + 1)}",
        };

    private static string?[] Texts(DatasetColumn column, ColumnBatch values, int rows) =>
        [
            .. Enumerable
                .Range(0, rows)
                .Select(row =>
                    CategoryText.Of(column, values, row)
                    ?? ComparedOutput.NumberOf(values, row)?.ToString(CultureInfo.InvariantCulture)
                ),
        ];

    private static double[] Numbers(ColumnBatch values, int rows) =>
        values.Numbers?[..rows]
        ??
        [
            .. Enumerable
                .Range(0, rows)
                .Select(row => ComparedOutput.NumberOf(values, row) ?? double.NaN),
        ];

    private double[] FindEdges(double[] values, IReadOnlyList<double> quantiles)
    {
        var step = Math.Max(1, values.Length / SampleRows) | 1;
        double[] sorted =
        [
            .. values.Where((value, row) => row % step == 0 && double.IsFinite(value)),
        ];

        // The sample misses values that repeat with the period of its step, such as the weekdays of daily rows.
        if (!sorted.Distinct().Skip(quantiles.Count + 1).Any())
            sorted = Array.FindAll(values, double.IsFinite);
        Array.Sort(sorted);

        double[] distinct = [.. sorted.Distinct()];
        if (distinct.Length <= quantiles.Count + 1)
            return [.. distinct.Skip(1)];

        // A quantile that falls on the lowest value, such as a frequent 0, separates that value from the rest.
        var atQuantiles = quantiles.Select(q =>
            Math.Max(sorted[(int)(q * sorted.Length)], distinct[1])
        );
        double[] bounds = [sorted[0], .. atQuantiles.Distinct(), sorted[^1]];
        return
        [
            .. Enumerable
                .Range(1, bounds.Length - 2)
                .Select(i =>
                    Round(bounds[i], Math.Min(bounds[i] - bounds[i - 1], bounds[i + 1] - bounds[i]))
                )
                .Distinct(),
        ];
    }

    /// <summary>Rounds an edge down to a readable value, by less than a fifth of the distance to its neighbors.</summary>
    private double Round(double edge, double distance)
    {
        if (_column.Kind is ColumnKind.Date)
        {
            var unit =
                distance > 5.0 * TimeSpan.MicrosecondsPerDay ? TimeSpan.MicrosecondsPerDay : 1;
            return Math.Floor(edge / unit) * unit;
        }

        var digits = -Math.Floor(Math.Log10(distance / 5));
        if (digits is > 15 or < -15 || (digits > 0 && _column.Kind is ColumnKind.Integer))
            return edge;
        var scale = Math.Pow(10, Math.Abs(digits));
        return digits > 0 ? Math.Floor(edge * scale) / scale : Math.Floor(edge / scale) * scale;
    }

    private int BinOf(double value)
    {
        if (double.IsNaN(value))
            return MissingBin;

        var bin = 0;
        while (bin < _edges.Length && value >= _edges[bin])
            bin++;
        return bin;
    }

    private string Edge(int bin) =>
        _column.Kind is ColumnKind.Date
            ? DatasetDates.Format((long)_edges[bin - 1])
            : (_edges[bin - 1] + 0.0).ToString(CultureInfo.InvariantCulture);

    private string Literal(int bin) =>
        _column.Kind is ColumnKind.Date ? $"timestamp '{Edge(bin)}'" : Edge(bin);

    private string CategoryLiteral(string category)
    {
        if (_column.Kind is ColumnKind.Boolean)
            return category == CategoryText.Of(_column, value: true) ? "true" : "false";
        return $"'{category.Replace("'", "''", StringComparison.Ordinal)}'";
    }
}
