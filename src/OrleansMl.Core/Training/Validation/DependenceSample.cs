using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Training.Validation;

/// <summary>Some columns of a bounded sample of the rows that are not test rows, in an order unrelated to the file's.</summary>
internal sealed class DependenceSample
{
    private const int MaxRows = 50_000;
    private const int MaxClasses = 3;

    private readonly Dictionary<string, double[]> _columns;

    /// <summary>Reads the sample. Dates and numeric targets keep their values, other columns become codes, and NaN is missing.</summary>
    public DependenceSample(
        DatasetManifest dataset,
        IReadOnlyList<string> ordered,
        IReadOnlyList<string> categorical,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        string[] names = [.. ordered.Union(categorical)];
        var isOrdered = Array.ConvertAll(names, ordered.Contains);
        var fraction = (double)MaxRows / Math.Max(1, dataset.Rows);
        var rows = new List<(double Order, double[] Values)>();
        var position = 0UL;
        foreach (var batch in read(names))
        {
            for (var row = 0; row < batch.Rows; row++)
            {
                var order = SplitMix64.ToUnit(SplitMix64.Hash(position++));
                if (order >= fraction || batch.Splits[row] == DatasetSplits.Test)
                    continue;
                var values = new double[names.Length];
                for (var i = 0; i < names.Length; i++)
                    values[i] = ValueOf(batch.Columns[i], row, isOrdered[i]) ?? double.NaN;
                rows.Add((order, values));
            }
        }

        // A file that is sorted by its target must not look autocorrelated.
        rows.Sort((a, b) => a.Order.CompareTo(b.Order));
        _columns = names
            .Index()
            .ToDictionary(
                name => name.Item,
                name => rows.Select(row => row.Values[name.Index]).ToArray()
            );
    }

    public double[] this[string column] => _columns[column];

    /// <summary>Returns the rows in which all these columns have a value.</summary>
    public IEnumerable<int> RowsWith(params string[] columns) =>
        Enumerable
            .Range(0, _columns[columns[0]].Length)
            .Where(row => columns.All(column => !double.IsNaN(_columns[column][row])));

    /// <summary>Encodes a target as centered numbers: ranks for a numeric target, else an indicator per frequent class.</summary>
    public IEnumerable<double[]> Encode(HeadPlan head, int[] rows)
    {
        var target = _columns[head.Column];
        var byValue = rows.GroupBy(row => target[row]).ToList();
        if (head.Type is FeatureType.Number)
        {
            var ranks = new double[target.Length];
            var below = 0.0;
            foreach (var ties in byValue.OrderBy(ties => ties.Key))
            {
                var count = ties.Count();
                foreach (var row in ties)
                    ranks[row] = ((below + (count / 2.0)) / rows.Length) - 0.5;
                below += count;
            }
            yield return ranks;
            yield break;
        }

        var frequent = byValue.OrderByDescending(label => label.Count());
        foreach (var label in frequent.Take(Math.Min(MaxClasses, byValue.Count - 1)))
        {
            var share = (double)label.Count() / rows.Length;
            yield return Array.ConvertAll(target, value => value == label.Key ? 1 - share : -share);
        }
    }

    private static double? ValueOf(ColumnBatch column, int row, bool isOrdered)
    {
        if (isOrdered)
            return SplitKeys.TimeOf(column, row);
        return SplitKeys.GroupOf(column, row) is { } code
            ? SplitMix64.ToUnit(SplitMix64.Hash(code))
            : null;
    }
}
