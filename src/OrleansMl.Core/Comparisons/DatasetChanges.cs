using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Comparisons;

/// <summary>Finds the differences between two versions' training data that a comparison on the newer data cannot show.</summary>
internal static class DatasetChanges
{
    private const double MinMissingFraction = 0.25;
    private const int MaxQuoted = 3;

    // A rarer value, such as an ID, may be absent by chance.
    private const int MinExpectedRows = 10;

    /// <summary>Checks whether a row that two dataset versions share cannot have moved from the training split to the test split.</summary>
    public static bool KeepsSplits(DatasetManifest before, DatasetManifest after)
    {
        if (before.Id == after.Id)
            return true;

        var policy = after.Splits with { TrainUntil = null, ValidationUntil = null };
        if (policy != before.Splits with { TrainUntil = null, ValidationUntil = null })
            return false;
        if (policy is not { Time: null, Group: null, Column: null, Key: null })
            return true;

        // The hash covers every column.
        return policy is { Kind: SplitKind.Hash, StratifyBy: null }
            && before
                .Schema.Select(column => (column.Name, column.Kind))
                .SequenceEqual(after.Schema.Select(column => (column.Name, column.Kind)));
    }

    /// <summary>Returns a warning for each of the served version's inputs whose common categories no longer occur.</summary>
    public static IEnumerable<string> FindMissingCategories(
        ModelVersionSnapshot served,
        DatasetManifest before,
        DatasetManifest after
    )
    {
        var inputs = served.Signature.Inputs.Select(input => input.Column ?? input.Name);
        foreach (var column in inputs.Distinct())
        {
            if (
                CountValues(before, column) is not { } old
                || CountValues(after, column) is not { } now
            )
                continue;

            double rows = old.Values.Sum();
            var minCount = MinExpectedRows * rows / now.Values.Sum();
            var missing = old.Where(value => value.Value >= minCount && !now.ContainsKey(value.Key))
                .OrderByDescending(value => value.Value)
                .ToList();
            var fraction = missing.Sum(value => value.Value) / rows;
            if (fraction >= MinMissingFraction)
                yield return $"{100 * fraction:0}% of the rows of {served.Id} have a value of '{column}' that no new row has, such as {string.Join(", ", missing.Take(MaxQuoted).Select(value => $"'{value.Key}'"))}. The new version was neither trained nor tested on such rows, and may predict them badly.";
        }
    }

    private static Dictionary<string, long>? CountValues(DatasetManifest dataset, string column)
    {
        var splits = dataset
            .Statistics.SelectMany(split => split.Columns)
            .Where(statistics => statistics.Column == column)
            .ToList();
        return
            dataset.Schema.FirstOrDefault(each => each.Name == column)?.Kind
                is ColumnKind.Text
                    or ColumnKind.Boolean
            && !splits.Exists(statistics => statistics.ValuesTruncated)
            ? splits
                .SelectMany(statistics => statistics.Values)
                .AggregateBy(value => value.Value, 0L, (sum, value) => sum + value.Count)
                .ToDictionary()
            : null;
    }
}
