using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Validation;

/// <summary>
/// Applies the expectations that a document states. They hold whatever the earlier rows looked like. Without <c>strict</c>, violations that
/// are rare enough to be sampling noise are warnings.
/// </summary>
internal sealed class WrittenChecks(
    DataExpectations expected,
    IReadOnlyList<CheckedColumn> columns,
    RowCounts rows,
    long referenceRows
)
{
    private const int MaxListed = 5;

    // A small reference makes no fraction significant; beyond this one it does not have to be.
    private const double MaxTolerated = 0.2;

    private const double ToleratedMissing = 0.01;

    /// <summary>Checks the row count and the conditions.</summary>
    public IEnumerable<DataAnomaly> CheckRows()
    {
        if (rows.Rows < expected.LeastRows)
            yield return new DataAnomaly
            {
                Kind = AnomalyKind.FewRows,
                Text = $"expected at least {expected.LeastRows:#,0} rows, got {rows.Rows:#,0}",
                Figure = rows.Rows,
                Limit = expected.LeastRows,
                Blocks = true,
            };

        foreach (var (condition, broken) in expected.Conditions.Zip(rows.Broken))
        {
            if (broken.Count > 0)
                yield return Report(
                    AnomalyKind.Condition,
                    null,
                    $"{Plurals.Count(broken.Count, "row violates", "rows violate")} the condition '{condition}'",
                    broken
                );
        }
    }

    /// <summary>Checks a column that the new rows have.</summary>
    public IEnumerable<DataAnomaly> CheckColumn(int index, ColumnStatistics? statistics)
    {
        var column = columns[index];
        var found = rows.Violations[index];
        var name = column.Column.Name;

        if (column.Expected.FindMismatch(column.Column) is { } mismatch)
            yield return Report(AnomalyKind.Kind, name, mismatch, new RowExamples());
        if (CheckMissing(index, column, statistics) is { } missing)
            yield return missing;

        if (found.OutOfRange.Count > 0)
            yield return Report(
                AnomalyKind.Range,
                name,
                $"'{name}' has {found.OutOfRange.Count:#,0} of {rows.Rows:#,0} values outside the expected range ({DescribeRange(column.Expected)})",
                found.OutOfRange
            ) with
            {
                Blocks = Blocks(column, found.OutOfRange.Count),
            };

        if (found.Unlisted.Count > 0)
        {
            var values = found
                .UnlistedValues.OrderByDescending(value => value.Value)
                .Take(MaxListed)
                .Select(value => $"'{value.Key}' {Plurals.Count(value.Value, "time")}");
            yield return Report(
                AnomalyKind.UnknownValues,
                name,
                $"'{name}' has unexpected values: {string.Join(", ", values)}",
                found.Unlisted
            ) with
            {
                Blocks = Blocks(column, found.Unlisted.Count),
            };
        }

        if (found.Duplicates.Count > 0)
            yield return Report(
                AnomalyKind.Repeated,
                name,
                $"'{name}' is expected to be unique, but has {found.Duplicates.Count:#,0} duplicate values",
                found.Duplicates
            );
    }

    private DataAnomaly? CheckMissing(int index, CheckedColumn column, ColumnStatistics? statistics)
    {
        var missing = statistics?.Missing ?? rows.Rows;
        var share = (double)missing / rows.Rows;
        if (column.Expected.Missing is not { } limit || share <= limit)
            return null;

        var name = column.Column.Name;
        return Report(
            AnomalyKind.MissingValues,
            name,
            $"'{name}' is missing in {missing:#,0} of {rows.Rows:#,0} rows ({share * 100:0.##} %), expected at most {limit * 100:0.##} %",
            rows.Missing[index]
        ) with
        {
            Figure = share,
            Limit = limit,
            Blocks =
                column.Expected.Strict
                || (share > limit + ToleratedMissing && Blocks(column, missing, limit)),
        };
    }

    private bool Blocks(CheckedColumn column, long violations, double allowed = 0) =>
        column.Expected.Strict
        || violations >= (allowed + MaxTolerated) * rows.Rows
        || TwoSampleTests.Of(violations, rows.Rows, (long)(allowed * referenceRows), referenceRows)
            * columns.Count
            < TwoSampleTests.FalseAlarmRate;

    private static string DescribeRange(ColumnExpectation bounds) =>
        (bounds.Least, bounds.Most) switch
        {
            (null, var max) => $"at most {max}",
            (var min, null) => $"at least {min}",
            var (min, max) => $"{min} to {max}",
        };

    private static DataAnomaly Report(
        AnomalyKind kind,
        string? column,
        string text,
        RowExamples violations
    ) =>
        new()
        {
            Kind = kind,
            Column = column,
            Text = text,
            Figure = violations.Count,
            Limit = 0,
            Examples = violations.Examples,
            Blocks = true,
        };
}
