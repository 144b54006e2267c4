using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Features;

/// <summary>Chooses the column types of a dataset that receives a topic's events, so that the events' values fit.</summary>
public static class TopicSchema
{
    // A double holds every integer up to this one.
    private const long LargestExactInteger = 1L << 53;

    /// <summary>Infers the columns of a new dataset from its first events.</summary>
    public static IReadOnlyList<DatasetColumn> Infer(
        IReadOnlyList<JsonDocument> events,
        FeatureViewDocument view
    )
    {
        ArgumentNullException.ThrowIfNull(view);
        var kinds = new Dictionary<string, ColumnKind>();
        var members = events
            .Select(json => json.RootElement)
            .Where(root => root.ValueKind is JsonValueKind.Object)
            .SelectMany(root => root.EnumerateObject());
        foreach (var member in members)
        {
            if (KindOf(member, view) is not { } kind)
                continue;
            var isConsistent = kinds.GetValueOrDefault(member.Name, kind) == kind;
            kinds[member.Name] = isConsistent ? kind : ColumnKind.Text;
        }
        kinds[FeatureColumns.Published] = ColumnKind.Date;

        return
        [
            .. kinds.Select(pair => new DatasetColumn
            {
                Name = pair.Key,
                Kind = pair.Value,
                Nullable = true,
            }),
        ];
    }

    /// <summary>
    /// Returns a dataset's columns, widened for these events: an integer column becomes text if it holds keys, event ids or the values of a history, and gets
    /// another value, and otherwise a number column if it gets a fraction.
    /// </summary>
    public static IReadOnlyList<DatasetColumn> Widen(
        DatasetManifest table,
        IReadOnlyList<JsonDocument> events,
        FeatureViewDocument view
    )
    {
        ArgumentNullException.ThrowIfNull(table);
        ArgumentNullException.ThrowIfNull(view);
        return [.. table.Schema.Select(Widen)];

        DatasetColumn Widen(DatasetColumn column)
        {
            if (column.Kind is not ColumnKind.Integer)
                return column;

            var misfits = ValuesOf(column, events)
                .Where(value => JsonColumns.ReadInteger(value) is null);
            if (Identifies(view, column.Name))
                return misfits.Any() ? column with { Kind = ColumnKind.Text } : column;
            return
                misfits.Any(value => JsonColumns.Number(value) is not null)
                && FitsDoubles(table, column)
                ? column with
                {
                    Kind = ColumnKind.Number,
                }
                : column;
        }
    }

    internal static bool Identifies(FeatureViewDocument view, string column) =>
        view.Keys.Contains(column)
        || view.EventId.Contains(column)
        || view.Features.Any(feature =>
            feature.Take is FeatureAggregation.History && feature.Value == column
        );

    private static IEnumerable<JsonElement> ValuesOf(
        DatasetColumn column,
        IReadOnlyList<JsonDocument> events
    )
    {
        foreach (var root in events.Select(json => json.RootElement))
        {
            if (
                root.ValueKind is JsonValueKind.Object
                && root.TryGetProperty(column.Name, out var value)
                && value.ValueKind is JsonValueKind.Number or JsonValueKind.String
                && !string.IsNullOrWhiteSpace(JsonColumns.Text(value))
            )
                yield return value;
        }
    }

    private static bool FitsDoubles(DatasetManifest table, DatasetColumn column) =>
        table
            .Statistics.SelectMany(split => split.Columns)
            .Where(statistics => statistics.Column == column.Name)
            .All(statistics =>
                Math.Max(Math.Abs(statistics.Minimum ?? 0), Math.Abs(statistics.Maximum ?? 0))
                <= LargestExactInteger
            );

    private static ColumnKind? KindOf(JsonProperty member, FeatureViewDocument view)
    {
        var value = member.Value;
        // One unreadable timestamp must not turn the column into text, which the view would reject.
        if (member.Name == view.Time || member.Name == view.Known)
            return ColumnKind.Date;

        return value.ValueKind switch
        {
            JsonValueKind.True or JsonValueKind.False => ColumnKind.Boolean,
            JsonValueKind.Number when Identifies(view, member.Name) => value.TryGetInt64(out _)
                ? ColumnKind.Integer
                : ColumnKind.Text,
            // The next value may have a fraction.
            JsonValueKind.Number => ColumnKind.Number,
            JsonValueKind.String => DatasetDates.TryParse(value.GetString(), out _)
                ? ColumnKind.Date
                : ColumnKind.Text,
            _ => null,
        };
    }
}
