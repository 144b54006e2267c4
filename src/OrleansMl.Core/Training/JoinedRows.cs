using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training;

/// <summary>Reads the manifest of rows that were derived for training: joined with features, or stripped of young or implausible labels.</summary>
public static partial class JoinedRows
{
    /// <summary>Ends the description of rows that were stripped of young labels.</summary>
    public const string MatureSuffix = " with its mature labels";

    /// <summary>Ends the description of rows that were stripped only of implausible labels.</summary>
    public const string PlausibleSuffix = " with its plausible labels";

    /// <summary>Ends the description of rows that were stripped only of leaked inputs.</summary>
    public const string LeaksSuffix = " without its leaked inputs";

    private const int MaxNamed = 10;

    /// <summary>Returns which labels the rows have kept of their source's; null if they have all.</summary>
    public static string? KindOfLabels(DatasetManifest rows) =>
        rows?.Source is not { } source ? null
        : source.EndsWith(MatureSuffix, StringComparison.Ordinal) ? "mature"
        : source.EndsWith(PlausibleSuffix, StringComparison.Ordinal) ? "plausible"
        : null;

    /// <summary>Checks whether the rows were stripped of some labels or inputs.</summary>
    public static bool AreStripped(DatasetManifest rows) =>
        KindOfLabels(rows) is not null
        || rows?.Source.EndsWith(LeaksSuffix, StringComparison.Ordinal) is true;

    /// <summary>Returns the dataset version whose rows were joined; null if the dataset is not a join.</summary>
    public static DatasetVersionId? SourceOf(DatasetManifest rows)
    {
        ArgumentNullException.ThrowIfNull(rows);
        return rows.Origin is { Datasets: [var source, ..] } ? source : null;
    }

    /// <summary>Returns the time column of the join; null if it had none, or the dataset is not a join.</summary>
    public static string? TimeOf(DatasetManifest rows)
    {
        if (SourceOf(rows) is null)
            return null;
        if (rows.Origin!.Time is { } time)
            return time;

        // Manifests are immutable, and some name the column only in their description.
        var match = JoinDescription().Match(rows.Source);
        return match.Success ? match.Groups["time"].Value : null;
    }

    /// <summary>
    /// Presents joined rows as the source version with more columns. Every join is a new version of its own dataset, so only the
    /// source's version numbers can tell training which rows are new.
    /// </summary>
    /// <param name="rows">The stored rows.</param>
    /// <param name="source">Their source; null or their own id: they are returned unchanged.</param>
    public static DatasetManifest AsSource(DatasetManifest rows, DatasetVersionId? source)
    {
        ArgumentNullException.ThrowIfNull(rows);
        if (source is not { } id || id == rows.Id)
            return rows;

        return rows with
        {
            Id = id,
            Shards =
            [
                .. rows.Shards.Select(shard =>
                    shard.WithRuns(run =>
                        run with
                        {
                            SinceVersion = run.SourceVersion ?? id.Version,
                        }
                    )
                ),
            ],
        };
    }

    /// <summary>Describes how a training's rows were derived, and how many of them lack features.</summary>
    internal static IReadOnlyList<string> Notes(TrainingConfig config, DatasetManifest rows)
    {
        // Without features, the rows are derived only if they have other labels than their source.
        if (config.Features.Count == 0)
            return SourceOf(rows) == rows.Id ? rows.Reading : [];

        var features = rows
            .Schema.Where(column => column.Feature is not null)
            .Select(column => column.Name)
            .ToHashSet();
        var missing = rows
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Missing > 0 && features.Contains(column.Column))
            .GroupBy(column => column.Column, column => column.Missing)
            .OrderByDescending(column => column.Sum())
            .Select(column => $"'{column.Key}' in {column.Sum():N0}")
            .ToList();

        var join = TimeOf(rows) is { } time
            ? $"point-in-time on '{time}'"
            : "with the latest values";
        var more = missing.Count > MaxNamed ? $" and {missing.Count - MaxNamed} more" : "";
        var gaps =
            missing.Count == 0
                ? "0 rows with missing features"
                : $"rows with missing features: {string.Join(", ", missing.Take(MaxNamed))}{more}";
        return [$"Features: {rows.Rows:N0} rows joined {join}; {gaps}.", .. rows.Reading];
    }

    [GeneratedRegex(
        @"^\S+ (?:with what was known at|joined point-in-time on) '(?<time>.+)'$",
        RegexOptions.Singleline
    )]
    private static partial Regex JoinDescription();
}
