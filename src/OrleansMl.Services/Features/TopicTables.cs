using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Events;
using OrleansMl.Core.Features;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Features.Topics;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Features;

/// <summary>
/// Archives a topic's events in a dataset, so that they outlive the topic's retention. Each version records its topic position, from which the
/// next append resumes. Of two concurrent appends, the second is rejected.
/// </summary>
public sealed class TopicTables(
    IGrainFactory grains,
    IEventLog events,
    IDatasetShardWriter writer,
    IDatasetReader reader,
    ILocalArtifacts artifacts,
    LineageStubs lineages
)
{
    // Events per read and per file.
    private const int Page = 1_000;
    private const int FileEvents = 100_000;
    private const int MaxAttempts = 20;

    // Readers are assumed to be done with a version once this many newer ones exist.
    private const int KeptVersions = 10;

    /// <summary>Returns a dataset version with every event published before the call.</summary>
    /// <param name="view">The requesting view. Its keys are integers or strings.</param>
    /// <param name="version">A previously resolved version, or null for an up-to-date one.</param>
    /// <param name="cancellationToken">Cancels the operation. Events already appended are kept.</param>
    /// <exception cref="NotFoundException">No such topic.</exception>
    /// <exception cref="InvalidInputException">There are no events to infer the schema from.</exception>
    public async Task<DatasetManifest> FindAsync(
        FeatureViewDocument view,
        string topic,
        int? version,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(view);
        var name = view.Dataset?.Name ?? topic;
        var dataset = grains.GetGrain<IDatasetGrain>(name);
        if (version is not null)
            return await dataset.GetVersionAsync(version, cancellationToken)
                ?? throw new NotFoundException($"Dataset {name}@{version} was deleted.");
        var end = await events.ResolveAsync(topic, "latest", cancellationToken);
        for (var attempt = 1; ; attempt++)
        {
            var latest = await dataset.GetVersionAsync(null, cancellationToken);
            if (latest?.Events is { } other && other.Topic != topic)
                throw new InvalidInputException(
                    $"Dataset {name} already stores the events of topic '{other.Topic}'. Specify a different dataset for topic '{topic}'."
                );
            var from = await FindPositionAsync(latest, topic, cancellationToken);
            if (latest is not null && from.Next.Zip(end.Next).All(p => p.First >= p.Second))
                return latest;
            try
            {
                if (!await AddAsync(dataset, latest, view, topic, from, cancellationToken))
                    return latest!;
                attempt = 0;
            }
            catch (ConflictException) when (attempt < MaxAttempts)
            {
                // Another silo appended first.
            }
        }
    }

    /// <summary>Returns the source of the dataset versions that append a topic's events.</summary>
    internal static string SourceOf(string topic) => DatasetSources.Events + topic;

    /// <summary>Checks whether the topic has an event that a dataset version lacks.</summary>
    internal async Task<bool> HasNewEventsAsync(
        DatasetManifest table,
        string topic,
        CancellationToken cancellationToken
    )
    {
        var next = await FindPositionAsync(table, topic, cancellationToken);
        while (
            await events.ReadAsync(topic, next, Page, cancellationToken)
                is ({ Count: > 0 } read, var after)
        )
        {
            if (read.Any(EventKeys.IsData))
                return true;

            next = after;
        }
        return false;
    }

    private async Task<TopicPosition> FindPositionAsync(
        DatasetManifest? table,
        string topic,
        CancellationToken cancellationToken
    )
    {
        // The position in a purged topic would skip the first events of a new one with its name.
        return
            table?.Events is { } had
            && TopicPosition.TryParse(had.Next, out var next)
            && (
                had.TopicCreatedAt is null
                || had.TopicCreatedAt
                    == (await events.GetTopicAsync(topic, cancellationToken)).CreatedAt
            )
            ? next
            : await events.ResolveAsync(topic, "earliest", cancellationToken);
    }

    /// <summary>Appends the next events. Returns false if there are none left.</summary>
    private async Task<bool> AddAsync(
        IDatasetGrain dataset,
        DatasetManifest? latest,
        FeatureViewDocument view,
        string topic,
        TopicPosition from,
        CancellationToken cancellationToken
    )
    {
        List<LoggedEvent> read = [];
        var next = from;
        while (read.Count < FileEvents)
        {
            var (more, after) = await events.ReadAsync(topic, next, Page, cancellationToken);
            if (more.Count == 0)
                break;
            read.AddRange(more.Where(EventKeys.IsData));
            next = after;
        }
        if (read.Count == 0)
            return latest is not null
                ? false
                : throw new InvalidInputException(
                    $"Topic '{topic}' has no events yet, so its columns cannot be inferred. Publish an event first, or specify a dataset to take the columns from."
                );
        using var parsed = new ParsedEvents(read);
        var schema = latest is null
            ? TopicSchema.Infer(parsed.Rows, view)
            : TopicSchema.Widen(latest, parsed.Rows, view);
        if (latest is not null && view.Known is null)
            FeatureColumns.RequirePublished($"{latest.Id}", schema, view);
        var widened = latest?.Schema.Except(schema).ToList() ?? [];
        var toText = widened.FindAll(was =>
            schema.Any(now => now.Name == was.Name && now.Kind is ColumnKind.Text)
        );
        using var writes = new ArtifactWriteScope();
        if (toText.Count > 0)
        {
            // The next round adds the events.
            await ConvertToTextAsync(dataset, latest!, toText, cancellationToken);
            return true;
        }

        var values = new JsonColumns();
        var rows = new DatasetBatch(
            read.Count,
            new byte[read.Count],
            parsed.ToColumns(schema, values, view, latest)
        );
        var written = await writer.WriteAsync(schema, rows, cancellationToken);
        var source = SourceOf(topic);
        // Merge into the last shard, so that a low-volume topic does not produce many small files.
        var last =
            latest?.Source == source && latest.Shards[^1].Rows < FileEvents
                ? latest.Shards[^1]
                : null;
        var shard = last is null
            ? written.Shard
            : (
                await writer.WriteAsync(
                    schema,
                    Join([.. await ReadAsync(last, schema, cancellationToken), rows]),
                    cancellationToken
                )
            ).Shard;
        if (last is not null)
            shard = shard.WithRuns([
                .. await ListRunsAsync(dataset, last, cancellationToken),
                new() { Rows = rows.Rows, SinceVersion = 0 },
            ]);

        await dataset.CommitAsync(
            new DatasetCommit
            {
                CommandId = Derivations.HashOf(["events", topic, $"{from}", $"{latest?.Id}"]),
                AppendTo = latest?.Id.Version,
                ParentErasedAt = latest?.ErasedAt,
                Schema = latest is null
                    ? written.Schema
                    : DatasetSchemas.Append(latest, written.Schema),
                NewShards = [shard],
                Rewrites = last is null ? 0 : 1,
                Splits = latest?.Splits ?? new SplitPolicy(),
                Statistics = latest is null
                    ? written.Statistics
                    : DatasetStatistics.Combine(
                        latest.Statistics,
                        written.Statistics,
                        new StatisticsLimits()
                    ),
                Source = source,
                Reading = [.. DescribeReading(widened, values)],
                Events = new DatasetEvents
                {
                    Topic = topic,
                    TopicCreatedAt = (
                        await events.GetTopicAsync(topic, cancellationToken)
                    ).CreatedAt,
                    Next = $"{next}",
                    Unreadable = CountUnreadable(latest, values),
                },
            },
            cancellationToken
        );
        await PruneAsync(dataset, source, cancellationToken);
        return true;
    }

    private async Task PruneAsync(
        IDatasetGrain dataset,
        string source,
        CancellationToken cancellationToken
    )
    {
        if (await dataset.GetAsync(cancellationToken) is not { } there)
            return;

        foreach (
            var version in await DatasetVersionPruner.DeleteAsync(
                dataset,
                there,
                KeptVersions,
                cancellationToken,
                source
            )
        )
            await lineages.PurgeAsync(
                LineageNodeIds.Of(new DatasetVersionId(there.Name, version)),
                cancellationToken
            );
    }

    /// <summary>
    /// Returns which version added a shard's rows, so that an update can find the new ones. The rows of a deleted version count as those of
    /// the next one, which keeps the list short.
    /// </summary>
    private static async Task<IEnumerable<RowRun>> ListRunsAsync(
        IDatasetGrain dataset,
        DatasetShard shard,
        CancellationToken cancellationToken
    )
    {
        var versions = (await dataset.GetAsync(cancellationToken))?.Versions ?? [];
        return shard
            .GetRuns()
            .Select(run =>
                run with
                {
                    SinceVersion = versions.FirstOrDefault(
                        version => version >= run.SinceVersion,
                        run.SinceVersion
                    ),
                }
            );
    }

    private static IEnumerable<string> DescribeReading(
        List<DatasetColumn> widened,
        JsonColumns values
    )
    {
        foreach (var column in widened)
            yield return $"The type of column '{column.Name}' changed from integer to number, because an event has a value that is not an integer.";
        if (values.Unread > 0)
            yield return $"{values.Unread:N0} values could not be parsed and are treated as missing; the first is {values.FirstUnread}.";
    }

    /// <summary>Adds the values that could not be read to those of earlier events.</summary>
    private static List<UnreadableValues>? CountUnreadable(
        DatasetManifest? latest,
        JsonColumns values
    )
    {
        List<UnreadableValues> all =
        [
            .. (latest?.Events?.Unreadable ?? [])
                .Concat(values.UnreadByColumn)
                .GroupBy(unreadable => unreadable.Column)
                .Select(column => column.First() with { Count = column.Sum(part => part.Count) }),
        ];
        return all.Count > 0 ? all : null;
    }

    /// <summary>Commits the same rows with integer columns as text. Stored files cannot be read that way, so each is rewritten.</summary>
    private async Task ConvertToTextAsync(
        IDatasetGrain dataset,
        DatasetManifest latest,
        IReadOnlyList<DatasetColumn> converted,
        CancellationToken cancellationToken
    )
    {
        DatasetColumn[] schema =
        [
            .. latest.Schema.Select(column =>
                converted.Contains(column) ? column with { Kind = ColumnKind.Text } : column
            ),
        ];
        List<DatasetShard> shards = [];
        IReadOnlyList<SplitStatistics> statistics = [];
        foreach (var shard in latest.Shards)
        {
            var rows = Join(await ReadAsync(shard, latest.Schema, cancellationToken));
            var columns = rows.Columns.Select(
                (values, i) => converted.Contains(latest.Schema[i]) ? ToText(values) : values
            );
            var written = await writer.WriteAsync(
                schema,
                rows with
                {
                    Columns = [.. columns],
                },
                cancellationToken
            );
            shards.Add(
                written.Shard.WithRuns(
                    shard.GetRuns().Select(run => run with { ImportedIn = run.GetImportVersion() })
                )
            );
            statistics = DatasetStatistics.Combine(
                statistics,
                written.Statistics,
                new StatisticsLimits()
            );
        }

        var names = string.Join(", ", converted.Select(column => $"'{column.Name}'"));
        await dataset.CommitAsync(
            new DatasetCommit
            {
                CommandId = Derivations.HashOf(["text", names, $"{latest.Id}"]),
                AppendTo = latest.Id.Version,
                ParentErasedAt = latest.ErasedAt,
                Schema = schema,
                NewShards = shards,
                Rewrites = latest.Shards.Count,
                Splits = latest.Splits,
                Statistics = statistics,
                Source = $"{latest.Id} with {names} as text",
                Reading =
                [
                    $"{names} changed from integer to text, because an event has a value that is not an integer.",
                ],
            },
            cancellationToken
        );
    }

    private static ColumnBatch ToText(ColumnBatch integers) =>
        new()
        {
            Texts =
            [
                .. integers.Integers!.Select(
                    (value, row) =>
                        integers.Missing![row] ? null : value.ToString(CultureInfo.InvariantCulture)
                ),
            ],
        };

    private async Task<List<DatasetBatch>> ReadAsync(
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> schema,
        CancellationToken cancellationToken
    )
    {
        using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
        string[] names = [.. schema.Select(column => column.Name)];
        // Every batch then has flags for missing values, like those of events.
        DatasetColumn[] columns = [.. schema.Select(column => column with { Nullable = true })];
        return await DedicatedThread.RunAsync(
            () => reader.ReadShard(file.Path, columns, names).ToList(),
            cancellationToken
        );
    }

    private static DatasetBatch Join(List<DatasetBatch> parts) =>
        new(
            parts.Sum(part => part.Rows),
            [.. parts.SelectMany(part => part.Splits)],
            [
                .. parts[0]
                    .Columns.Select(
                        (_, place) =>
                            ColumnBatch.Join([.. parts.Select(part => part.Columns[place])])
                    ),
            ]
        );
}
