using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Bundles;

/// <summary>Gives an imported model its own window features, with a history that starts empty. Each step can be repeated.</summary>
public sealed class WindowImport(
    IGrainFactory grains,
    IDatasetShardWriter writer,
    TimeProvider time
)
{
    private const int MaxPublicationChecks = 200;

    private static readonly TimeSpan PublicationCheckInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the view that an application would declare for a model of this name.</summary>
    /// <exception cref="InvalidInputException">The definition is not that of window features.</exception>
    public static (string View, string Events, string Document) Rename(
        string definition,
        BundledWindows source,
        string model
    )
    {
        if (
            FeatureViewDocument.Parse(definition)
                is not { Topic: not null, EventId: [var key], Time: { } time }
            || ParseJson(definition) is not { } document
        )
            throw new InvalidInputException(
                "The file is not a valid model bundle: expected window features with a topic, a time and an event ID."
            );

        var events = WindowNames.OfEvents(
            model,
            key,
            time,
            source
                .Schema.Where(column => column.Name != WindowNames.AvailableAt)
                .Select(column => (column.Name, column.Kind))
        );
        document["dataset"] = events;
        document["topic"] = events;
        var text = document.ToJsonString();
        return (WindowNames.OfView(model, text), events, text);
    }

    /// <summary>Creates the history, the topic and the view, and waits a moment until the view can be read.</summary>
    public async Task CreateAsync(
        string definition,
        BundledWindows source,
        string model,
        string by,
        CancellationToken cancellationToken
    )
    {
        var (name, events, document) = Rename(definition, source, model);
        await CreateHistoryAsync(events, source.Schema, cancellationToken);
        var topic = grains.GetGrain<ITopicSettingsGrain>(events);
        if (await topic.GetAsync(cancellationToken) is null)
            await topic.PutAsync(source.Topic, cancellationToken);

        var grain = grains.GetGrain<IFeatureViewGrain>(name);
        var view = await grain.SaveAsync(document, by, cancellationToken);
        for (var check = 0; check < MaxPublicationChecks && view is { Published: null }; check++)
        {
            await Task.Delay(PublicationCheckInterval, time, cancellationToken);
            view = await grain.GetAsync(null, cancellationToken);
        }
    }

    private static JsonObject? ParseJson(string definition)
    {
        try
        {
            return JsonNode.Parse(definition) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    // A dataset needs a row, and one without a key belongs to no window.
    private async Task CreateHistoryAsync(
        string name,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken cancellationToken
    )
    {
        var dataset = grains.GetGrain<IDatasetGrain>(name);
        if (await dataset.GetVersionAsync(null, cancellationToken) is not null)
            return;

        DatasetColumn[] schema =
        [
            .. columns.Select(column => new DatasetColumn
            {
                Name = column.Name,
                Kind = column.Kind,
                Nullable = true,
            }),
        ];
        using var writes = new ArtifactWriteScope();
        var written = await writer.WriteAsync(
            schema,
            new(1, [0], [.. schema.Select(column => ColumnBatch.OfMissing(column.Kind, 1))]),
            cancellationToken
        );
        await dataset.CommitAsync(
            new DatasetCommit
            {
                CommandId = Derivations.HashOf("windows", $"{Guid.NewGuid()}"),
                Schema = written.Schema,
                NewShards = [written.Shard],
                Splits = new SplitPolicy(),
                Statistics = written.Statistics,
                Source = "the empty history of an imported model's windows",
            },
            cancellationToken
        );
    }
}
