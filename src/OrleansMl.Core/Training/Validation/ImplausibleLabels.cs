using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;
using static System.FormattableString;

namespace OrleansMl.Core.Training.Validation;

/// <summary>
/// The few numbers of a target column that lie absurdly far from all others. One of them would decide a model and its squared error, so
/// they count as missing. Continuous training compares new labels with the earlier ones; a table has only its own other labels.
/// </summary>
/// <param name="Range">The range of the other labels.</param>
/// <param name="Example">The farthest one.</param>
public sealed record ImplausibleLabels(string Column, LabelRange Range, long Rows, double Example)
{
    /// <summary>Fewer labels do not show a range.</summary>
    private const int MinRows = 20;

    // More numbers at one end are a part of the table, unless they are a placeholder.
    private const int MaxRowsOfSmallTable = 2;
    private const double MaxFraction = 0.01;
    private const double MaxPlaceholderFraction = 0.1;

    private const int SampleRows = 100_000;

    /// <summary>The fraction at either end that stored quantiles leave out: the placeholders, and the quantiles' own error.</summary>
    private const double OuterFraction = 0.15;

    /// <summary>Says which labels are left out, and how to keep them.</summary>
    public string Note =>
        Invariant(
            $"Left out {Plurals.Count(Rows, "row")} with an implausible '{Column}', such as {Example:G6}; all other values lie between {Range.Minimum:G6} and {Range.Maximum:G6}. If such values are real, train with 'outcomes: {{ keep_implausible: true }}'."
        );

    /// <summary>Returns whether a version was trained with such labels on purpose, so that its scores count them too.</summary>
    public static bool AreKeptBy(ModelVersionSnapshot version) =>
        TrainedVersion.Of(version).Config?.Outcomes is { KeepImplausible: true };

    /// <summary>Finds those of a table. It blocks, and reads only the columns whose statistics leave a doubt.</summary>
    /// <param name="targets">The target columns of regressions.</param>
    /// <param name="read">Streams some columns of all rows.</param>
    public static IReadOnlyList<ImplausibleLabels> Find(
        IEnumerable<string> targets,
        DatasetManifest table,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        ArgumentNullException.ThrowIfNull(table);

        // The loop has checked its outcomes, and has accepted those that lasted.
        if (table.Policy is not null || OutcomeSource.FindColumns(table).Count > 0)
            return [];

        return
        [
            .. table
                .Schema.IntersectBy(targets, column => column.Name, StringComparer.Ordinal)
                .Where(column =>
                    column.Kind is ColumnKind.Number or ColumnKind.Integer
                    && MayHaveAny(table, column.Name)
                )
                .Select(column =>
                    Find(column.Name, table.Rows, () =>
                        read([column.Name])
                            .SelectMany(batch =>
                                Enumerable.Range(0, batch.Rows).Select(batch.Columns[0].NumberAt)
                            )
                    )
                )
                .OfType<ImplausibleLabels>(),
        ];
    }

    /// <summary>Begins with the range of the inner labels, and widens it by each outer one that is plausible. Returns null if all are.</summary>
    /// <param name="read">Streams the labels, twice. NaN is missing.</param>
    public static ImplausibleLabels? Find(string column, long rows, Func<IEnumerable<double>> read)
    {
        ArgumentNullException.ThrowIfNull(read);
        var step = 1 + (rows / SampleRows);
        double[] sample = [.. read().Where(double.IsFinite).Where((_, row) => row % step == 0)];
        if (sample.Length < MinRows)
            return null;

        // If most labels are equal, as most claims are 0, only the others show how far a real one can lie.
        var median = OrderStatistics.Median(sample);
        var placeholders = sample
            .Where(Sentinels.Include)
            .CountBy(label => label)
            .Where(each => each.Value <= MaxPlaceholderFraction * sample.Length)
            .Select(each => each.Key)
            .ToHashSet();
        double[] others =
        [
            .. sample.Where(label => label != median && !placeholders.Contains(label)).Order(),
        ];
        if (others.Length < MinRows)
            return null;

        var few = Math.Max(MaxRowsOfSmallTable, (int)(MaxFraction * others.Length));
        var range = new LabelRange(
            Math.Min(median, others[few]),
            Math.Max(median, others[^(few + 1)])
        );
        var usualDistance = OrderStatistics.Median(
            Array.ConvertAll(others, label => Math.Abs(label - median))
        );
        var outer = read()
            .Where(label => double.IsFinite(label) && range.Excludes(label))
            .CountBy(label => label)
            .OrderBy(each => Math.Abs(each.Key - median))
            .ToList();
        foreach (var (label, _) in outer)
        {
            if (!range.IsAbsurd(label, median, usualDistance))
                range = new(Math.Min(range.Minimum, label), Math.Max(range.Maximum, label));
        }

        var absurd = outer.FindAll(each => range.Excludes(each.Key));
        return absurd.Count == 0
            ? null
            : new(column, range, absurd.Sum(each => (long)each.Value), absurd[^1].Key);
    }

    /// <summary>Returns rows in which these labels are missing.</summary>
    public DatasetBatch RemoveFrom(DatasetBatch batch, IReadOnlyList<DatasetColumn> schema)
    {
        ArgumentNullException.ThrowIfNull(batch);
        return batch with
        {
            Columns =
            [
                .. batch.Columns.Zip(schema, (values, column) =>
                    column.Name == Column ? RemoveFrom(values, batch.Rows) : values
                ),
            ],
        };
    }

    private static bool MayHaveAny(DatasetManifest table, string column)
    {
        var splits = table
            .Statistics.SelectMany(split => split.Columns)
            .Where(split => split.Column == column && split.Count > 0)
            .ToList();
        if (splits.MaxBy(split => split.Count)?.Quantiles is not [.., var last] points)
            return splits.Count > 0;

        var inner = new LabelRange(Quantile(OuterFraction), Quantile(1 - OuterFraction));
        return splits
            .SelectMany(split => new[] { split.Minimum, split.Maximum }.OfType<double>())
            .Any(inner.IsImplausible);

        double Quantile(double level) =>
            points.First(point => point.Rank >= level * last.Rank).Value;
    }

    private ColumnBatch RemoveFrom(ColumnBatch labels, int rows)
    {
        var copy = labels.Numbers is { } numbers
            ? labels with
            {
                Numbers = [.. numbers],
                Missing = labels.Missing?.ToArray(),
            }
            : labels with
            {
                Missing = labels.Missing?.ToArray() ?? new bool[rows],
            };
        for (var row = 0; row < rows; row++)
        {
            if (Range.Excludes(labels.NumberAt(row)))
                copy.SetMissing(row);
        }
        return copy;
    }
}
