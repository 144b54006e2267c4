using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Validation;

/// <summary>Compares the units that imports removed from numbers, since values are never converted.</summary>
public static class RecordedUnits
{
    private const int MaxWarnings = 10;

    /// <summary>Checks whether two spellings are one unit, such as day and days.</summary>
    public static bool AreSame(ReadOnlySpan<char> one, ReadOnlySpan<char> other) =>
        one.SequenceEqual(other) || IsPlural(one, other) || IsPlural(other, one);

    /// <summary>Describes a difference, without a final period.</summary>
    /// <param name="unit">Its unit in the new rows; empty for plain numbers.</param>
    /// <param name="expected">Its unit in the data that the new rows must match.</param>
    /// <param name="referenceName">What the message calls that data.</param>
    public static string Describe(string column, string unit, string expected, string referenceName)
    {
        var found = unit is "" ? "no unit" : $"the unit '{unit}'";
        var known = expected is "" ? "no recorded unit" : $"the unit '{expected}'";
        return $"column '{column}' has {found} in the new rows, but {known} in {referenceName}. Units are ignored, not converted, so check that the values are on the same scale";
    }

    /// <summary>Describes up to ten differences between a scored dataset's units and those of a model's training data.</summary>
    /// <param name="scored">The dataset to score.</param>
    /// <param name="training">The training data's columns.</param>
    /// <param name="used">The names of the columns that the model uses.</param>
    public static IReadOnlyList<string> CompareWithTraining(
        DatasetManifest scored,
        IReadOnlyList<DatasetColumn> training,
        IEnumerable<string> used
    )
    {
        ArgumentNullException.ThrowIfNull(scored);
        var names = used.ToHashSet();
        // Only text files have a form. Other formats cannot carry a unit.
        return
        [
            .. FindDifferences(scored.Schema, scored.Shards, training, scored.Form is not null)
                .Where(found => names.Contains(found.Column))
                .Take(MaxWarnings)
                .Select(found =>
                    Describe(found.Column, found.Unit, found.Expected, "the training data")
                ),
        ];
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
            foreach (var unit in units.Where(each => !AreSame(each, expected)))
                yield return (known.Name, unit, expected);
        }
    }

    private static bool IsPlural(ReadOnlySpan<char> many, ReadOnlySpan<char> one) =>
        one.Length > 1 && many.Length == one.Length + 1 && many[^1] == 's' && many.StartsWith(one);
}
