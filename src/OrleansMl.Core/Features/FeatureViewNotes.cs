using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features;

/// <summary>Describes the rows and values of a table that a view could not use, or that it treats specially.</summary>
public static class FeatureViewNotes
{
    private const string MissingKey = "missing_key";
    private const string MissingTime = "missing_time";
    private const string ExpressionFailed = "expression_failed";
    private const string UnreadableValue = "unreadable_value";

    /// <summary>The reasons that mean lost data.</summary>
    public static IReadOnlyList<string> UnusableReasons { get; } =
    [MissingKey, MissingTime, ExpressionFailed, UnreadableValue];

    /// <summary>Lists the notes of a feature file that was written from a table.</summary>
    public static IReadOnlyList<FeatureViewNote> Of(
        FeatureViewPlan plan,
        DatasetManifest table,
        SkippedRows skipped,
        FeatureFileMetadata file
    )
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(table);
        ArgumentNullException.ThrowIfNull(skipped);
        ArgumentNullException.ThrowIfNull(file);
        FeatureViewNote[] notes =
        [
            new FeatureViewNote
            {
                Reason = "available_at_event_time",
                Count = plan.IsAvailableAtEventTime ? file.Events : 0,
                Text =
                    $"Possible leakage: 'available_at' is set to the event time column '{plan.Time?.Name}'. A late event is therefore treated as if it had arrived on time. Training rows can then include data that was not yet available at prediction time. If events can arrive late, set 'available_at' to a column that records when each row arrived.",
            },
            Rows(
                MissingKey,
                skipped.WithoutKey,
                $"skipped: the key ({Names(plan.Keys)}) is empty or unreadable."
            ),
            Rows(
                MissingTime,
                skipped.WithoutTime,
                $"skipped: the event time ('{plan.Time?.Name}') is empty or unreadable."
            ),
            Rows(
                ExpressionFailed,
                skipped.Failed,
                $"skipped: an expression failed. The first error: {skipped.FirstError}"
            ),
            .. Unreadable(plan, table),
            Corrected(plan.Identity, file.Corrected ?? 0),
            Rows(
                "same_time",
                file.SameTime ?? 0,
                $"kept as separate events, although they may be corrections of earlier rows. Each has the same key and time as an earlier row, but differs in {Names(plan.Identity.Columns.Skip(1))}. If these rows are corrections, set event_id to the columns that identify an event."
            ),
            Rows(
                "duplicate_key",
                HasLookups(plan) ? file.Events - file.Keys : 0,
                "hidden by a later row with the same key: a static lookup table returns the last row of each key. If the values change over time, add 'time: COLUMN' to the view."
            ),
        ];
        return [.. notes.Where(note => note.Count > 0)];
    }

    private static bool HasLookups(FeatureViewPlan plan) =>
        plan.Time is null
        && plan.Reader.Features.Any(feature => feature.Take is FeatureAggregation.Last);

    private static FeatureViewNote Corrected(EventIdentity identity, long count)
    {
        var text =
            $"replaced by later corrections with the same key and {Names(identity.Columns)}.";
        if (identity.Rule is CorrectionRule.Inferred)
            text +=
                " If they are separate events, set event_id to the columns that identify an event, or remove 'corrections: true'.";
        return Rows("corrected", count, text);
    }

    private static IEnumerable<FeatureViewNote> Unreadable(
        FeatureViewPlan plan,
        DatasetManifest table
    )
    {
        var read = plan
            .Values.Select(value => value.Sql)
            .Append(plan.Where?.Sql ?? "")
            .SelectMany(sql => ColumnMentions.In(sql, plan.Columns))
            .Concat([.. plan.Keys, .. plan.Identity.Columns, plan.Time, plan.Known])
            .ToList();
        foreach (var values in table.Events?.Unreadable ?? [])
        {
            if (read.Find(column => column?.Name == values.Column) is not { } column)
                continue;
            var type = column.Kind.ToString().ToLowerInvariant();
            yield return new FeatureViewNote
            {
                Reason = UnreadableValue,
                Count = values.Count,
                Text =
                    $"Column '{column.Name}' was treated as missing in {Count(values.Count, "event")}: expected type {type}, got {values.Example}.",
            };
        }
    }

    private static FeatureViewNote Rows(string reason, long count, string text) =>
        new()
        {
            Reason = reason,
            Count = count,
            Text = $"{Count(count, "row")} {text}",
        };

    private static string Count(long count, string noun) =>
        count == 1 ? $"1 {noun}" : $"{count:N0} {noun}s";

    private static string Names(IEnumerable<DatasetColumn> columns) =>
        string.Join(", ", columns.Select(column => $"'{column.Name}'"));
}
