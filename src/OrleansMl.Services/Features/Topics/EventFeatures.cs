using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Events;
using OrleansMl.Services.Features.Inputs;

namespace OrleansMl.Services.Features.Topics;

/// <summary>Adds to an online run's events the features that they leave out, as they were known at each event's time.</summary>
public sealed class EventFeatures
{
    private readonly FeatureStore _store;

    internal EventFeatures(FeatureStore store) => _store = store;

    /// <summary>Returns the events as JSON. An event without a value in the time column counts from its publication.</summary>
    /// <exception cref="UnavailableException">A view is not published yet.</exception>
    /// <exception cref="InvalidInputException">A view cannot be read by key.</exception>
    public async Task<IReadOnlyList<string>> JoinAsync(
        DataRequirement requirement,
        IReadOnlyList<LoggedEvent> events,
        CancellationToken cancellationToken
    )
    {
        var inputs = requirement
            .Inputs.Where(input => input.Feature is not null)
            .DistinctBy(input => input.Column)
            .ToList();
        var served = await _store.GetAsync(
            [.. inputs.Select(input => input.Feature!.View).Distinct()],
            cancellationToken
        );
        using var parsed = new ParsedEvents(events);
        var times = Read(parsed, requirement.Time ?? "", ColumnKind.Date);
        var rows = parsed.Rows.Select(row => row.RootElement).Select(ToObject).ToArray();
        for (var row = 0; row < rows.Length; row++)
        {
            if (times.Missing![row])
            {
                times.Integers![row] = DatasetDates.Of(events[row].PublishedAt.UtcDateTime);
                times.Missing[row] = false;
            }
        }

        foreach (var group in inputs.GroupBy(input => FeatureGroups.KeyOf(input.Feature!)))
        {
            var view = served.Find(group.Key.View);
            var origin = group.First().Feature!;
            if (view is { IsReady: false, Error: { } error })
                throw new InvalidInputException(
                    $"The feature view {origin.View} cannot be read: {error}"
                );
            if (view.View.Model is { } model)
                throw new InvalidInputException(
                    $"An online run looks features up by key, but those of {origin.View} are predictions of {model}. Append the events to the dataset, and train with 'rows: new'."
                );

            var lookups = new LookupRows(
                rows.Length,
                [.. origin.Keys.Select(key => Read(parsed, key, ColumnKind.Text).Texts!)],
                times,
                origin.OwnEventTime is { } own ? Read(parsed, own, ColumnKind.Date) : null
            );
            foreach (
                var (input, values) in group.Zip(
                    OnlineViewReader.Read(view, [.. group.Select(input => input.Feature!)], lookups)
                )
            )
                Fill(rows, input.Column, view.View.ColumnOf(input.Feature!.Name), values);
        }

        return
        [
            .. rows.Zip(events, (row, logged) =>
                row?.ToJsonString() ?? Encoding.UTF8.GetString(logged.Message.Data.Span)
            ),
        ];
    }

    private static ColumnBatch Read(ParsedEvents events, string name, ColumnKind kind) =>
        new JsonColumns().Read(new DatasetColumn { Name = name, Kind = kind }, events.Rows);

    // Of a repeated key, the last value counts.
    private static JsonObject? ToObject(JsonElement json) =>
        json.ValueKind is JsonValueKind.Object
            ? new(
                json.EnumerateObject()
                    .Reverse()
                    .DistinctBy(member => member.Name)
                    .Select(member =>
                        KeyValuePair.Create(member.Name, JsonNode.Parse(member.Value.GetRawText()))
                    )
            )
            : null;

    private static void Fill(
        JsonObject?[] rows,
        string name,
        DatasetColumn feature,
        ColumnBatch values
    )
    {
        foreach (var (i, row) in rows.Index())
        {
            if (row is null || row[name] is not null)
                continue;

            row[name] = values.Vectors is { } vectors
                ? JsonSerializer.SerializeToNode(
                    vectors[(i * feature.Shape[0])..((i + 1) * feature.Shape[0])]
                )
                : FeatureCells.TextOf(feature, values, i);
        }
    }
}
