using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Core.Validation;

/// <summary>Describes a change in a column's values and its likely cause.</summary>
internal static class ChangeText
{
    /// <summary>Describes the bin whose share grew most.</summary>
    public static string Of(CheckedColumn column, FeatureCounts here, FeatureCounts there)
    {
        var bin = FindMostIncreasedBin(here, there);
        var label = column.Profile.Label(bin);
        var what =
            !column.IsCategory ? $"in {label}"
            : label == FeatureProfile.Unseen ? "previously unseen"
            : label == FeatureProfile.Other ? "outside the most frequent earlier values"
            : $"'{label}'";
        return $"{Share(here, bin) * 100:0.#} % of the values are {what}, previously {Share(there, bin) * 100:0.#} %";
    }

    /// <summary>Returns the bin whose relative frequency grew most.</summary>
    public static int FindMostIncreasedBin(FeatureCounts here, FeatureCounts there) =>
        Enumerable.Range(0, here.Bins.Count).MaxBy(bin => Share(here, bin) - Share(there, bin));

    /// <summary>Describes a column's bounds.</summary>
    public static string Range(CheckedColumn column, FeatureCounts there) =>
        column.Column.Kind is ColumnKind.Date
            ? $"far outside the earlier range {column.Statistics.MinimumText} to {column.Statistics.MaximumText}"
            : $"outside the range {(column.Expected.Least ?? there.Minimum):G6} to {(column.Expected.Most ?? there.Maximum):G6}";

    private static double Share(FeatureCounts counts, int bin) =>
        (double)counts.Bins[bin] / Math.Max(1, counts.Count);
}
