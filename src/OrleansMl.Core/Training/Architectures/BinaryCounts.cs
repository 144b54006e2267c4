using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>The negative and positive training row counts of a boolean or 0/1 column.</summary>
internal sealed record BinaryCounts(long False, long True)
{
    /// <summary>Returns the counts, or reports an error and returns null if any split has a non-binary value.</summary>
    public static BinaryCounts? Of(PlannedColumn column)
    {
        var anonymous = column
            .Splits.SelectMany(s => s.Values)
            .Select(v => v.Value)
            .FirstOrDefault(v => ParseBoolean(v) is null);
        if (anonymous is not null || column.Splits.Any(s => s.ValuesTruncated))
            return column.Reject<BinaryCounts>(
                "type",
                $"type 'binary' requires a column of true/false or 0/1 values, but '{column.Name}' has {(anonymous is null ? "too many distinct values" : $"the value {anonymous}")}; use type: category or type: number."
            );
        return new BinaryCounts(Count(false), Count(true));

        long Count(bool flag) =>
            column.Train.Values.Where(v => ParseBoolean(v.Value) == flag).Sum(v => v.Count);
    }

    /// <summary>Returns whether a split holds nothing but booleans, or 0 and 1.</summary>
    public static bool Fits(ColumnStatistics split) =>
        !split.ValuesTruncated && split.Values.All(v => ParseBoolean(v.Value) is not null);

    private static bool? ParseBoolean(string value) =>
        value switch
        {
            "0" => false,
            "1" => true,
            _ => bool.TryParse(value, out var flag) ? flag : null,
        };
}
