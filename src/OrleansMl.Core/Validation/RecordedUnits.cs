using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Validation;

/// <summary>Compares the units that imports removed from numbers. Stored values are never converted.</summary>
public static class RecordedUnits
{
    /// <summary>Describes a difference, without a final period.</summary>
    /// <param name="unit">Its unit in the new rows; empty for plain numbers.</param>
    /// <param name="expected">Its unit in the data that the new rows must match.</param>
    /// <param name="referenceName">What the message calls that data.</param>
    public static string Describe(string column, string unit, string expected, string referenceName)
    {
        var found = unit is "" ? "no unit" : $"the unit '{unit}'";
        var known = expected is "" ? "no recorded unit" : $"the unit '{expected}'";
        return $"column '{column}' has {found} in the new rows, but {known} in {referenceName}";
    }

    /// <summary>Checks that a scored dataset has the units of a model's training data.</summary>
    /// <param name="used">The names of the columns that the model uses.</param>
    /// <exception cref="InvalidInputException">A column has another unit, or its plain numbers may be on another scale.</exception>
    public static void RequireSame(
        DatasetManifest scored,
        DatasetManifest training,
        IReadOnlyList<string> used
    )
    {
        if (scored.Id == training.Id)
            return;

        // Only text files have a form. Other formats cannot carry a unit.
        foreach (
            var (column, unit, expected) in FindDifferences(
                scored.Schema,
                scored.Shards,
                training.Schema,
                scored.Form is not null
            )
        )
        {
            if (
                used.Contains(column)
                && (
                    unit is not ""
                    || UnitConversion.MayBeUnscaled(expected, FindLargest(scored, column))
                )
            )
                throw new InvalidInputException(
                    $"{scored.Id} does not fit the model: {Describe(column, unit, expected, $"the training data ({training.Id})")}. Write the values in {expected}, with the unit, and import them again."
                );
        }
    }

    /// <summary>Adds an anomaly for each unit that differs from the earlier rows'. Another unit blocks; plain numbers only warn.</summary>
    internal static DataReport AddAnomalies(
        DataReport report,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<DatasetShard> rows,
        IReadOnlyList<DatasetColumn> earlier,
        DataExpectations expected
    )
    {
        var anomalies = FindDifferences(schema, rows, earlier, isFromText: false)
            .Select(found => new DataAnomaly
            {
                Kind = AnomalyKind.Kind,
                Column = found.Column,
                Text = Describe(found.Column, found.Unit, found.Expected, "the existing rows"),
                Blocks = found.Unit.Length > 0,
            })
            .Select(expected.WithSeverity)
            .Concat(report.Anomalies)
            .OrderByDescending(anomaly => anomaly.Blocks);
        return report with { Anomalies = [.. anomalies] };
    }

    private static IEnumerable<(string Column, string Unit, string Expected)> FindDifferences(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<DatasetShard> shards,
        IReadOnlyList<DatasetColumn> reference,
        bool isFromText
    )
    {
        foreach (var known in reference)
        {
            if (known.Unit is not { } expected)
                continue;
            var column = schema.FirstOrDefault(other => other.Name == known.Name);
            if (column is not { Kind: ColumnKind.Number or ColumnKind.Integer })
                continue;

            var usual = column.Unit ?? (isFromText ? "" : null);
            var units = shards
                .Select(shard => shard.Units?.GetValueOrDefault(known.Name) ?? usual)
                .OfType<string>()
                .Distinct();
            foreach (var unit in units.Where(each => !UnitConversion.AreSame(each, expected)))
                yield return (known.Name, unit, expected);
        }
    }

    private static double FindLargest(DatasetManifest dataset, string name) =>
        dataset
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Column == name)
            .Select(column =>
                Math.Max(Math.Abs(column.Minimum ?? 0), Math.Abs(column.Maximum ?? 0))
            )
            .DefaultIfEmpty()
            .Max();
}
