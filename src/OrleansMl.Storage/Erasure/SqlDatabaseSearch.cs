using System.Data.Common;
using System.Text;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Events;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Storage.Erasure;

/// <summary>Reads grain states and artifact references directly, which also finds those that no catalog lists.</summary>
internal sealed class SqlDatabaseSearch(
    Database database,
    EventRows events,
    IEnumerable<ILearnedKeys> learned
) : IDatabaseSearch, IStoredStates
{
    private const string Identity = "GrainTypeString, GrainIdN0, GrainIdN1, GrainIdExtensionString";

    public async Task<IReadOnlyList<string>> ListKeysAsync(
        string type,
        CancellationToken cancellationToken
    )
    {
        var spellings = await ReadSpellingsAsync(cancellationToken);
        return await database.QueryAsync(
            "list grains",
            $"SELECT {Identity} FROM OrleansStorage WHERE GrainTypeString = @type AND PayloadBinary IS NOT NULL",
            row => KeyOf(row, spellings),
            cancellationToken,
            ("type", type)
        );
    }

    public async Task<IReadOnlyList<(string Key, T State)>> ListAsync<T>(
        string stateName,
        CancellationToken cancellationToken
    )
    {
        var spellings = await ReadSpellingsAsync(cancellationToken);
        return await database.QueryAsync(
            "read grain states",
            $"SELECT {Identity}, PayloadBinary FROM OrleansStorage WHERE GrainTypeString = @type AND PayloadBinary IS NOT NULL",
            row => (KeyOf(row, spellings), StoredState<T>.Read(row.GetFieldValue<byte[]>(4))!),
            cancellationToken,
            ("type", stateName)
        );
    }

    public async Task ReadStatesAsync(Action<StoredState> read, CancellationToken cancellationToken)
    {
        var spellings = await ReadSpellingsAsync(cancellationToken);
        await database.ScanAsync(
            $"SELECT {Identity}, PayloadBinary FROM OrleansStorage WHERE PayloadBinary IS NOT NULL",
            row =>
                read(
                    new(
                        row.GetString(0),
                        KeyOf(row, spellings),
                        Encoding.UTF8.GetString(row.GetFieldValue<byte[]>(4))
                    )
                ),
            cancellationToken
        );
    }

    public Task ReplaceStateAsync(
        StoredState state,
        string json,
        CancellationToken cancellationToken
    ) =>
        database.RunAsync(
            "redact a grain's state",
            """
            UPDATE OrleansStorage SET PayloadBinary = @new, Version = Version + 1
            WHERE GrainTypeString = @type AND ltrim(coalesce(GrainIdExtensionString, @key), '=') = @key AND PayloadBinary = @old
            """,
            cancellationToken,
            ("type", state.Type),
            ("key", state.Key),
            ("old", Encoding.UTF8.GetBytes(state.Json)),
            ("new", Encoding.UTF8.GetBytes(json))
        );

    public async Task<IReadOnlyList<StoredFile>> ListFilesAsync(
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list files",
            """
            SELECT owner, artifact, root, path FROM oml_tracked_file
            UNION ALL
            SELECT owner, artifact, NULL, NULL FROM oml_artifact_reference WHERE owner NOT LIKE 'dataset/%' AND owner NOT LIKE 'file/%'
            """,
            row => new StoredFile(
                row.GetString(0),
                ArtifactId.Parse(row.GetString(1)),
                row.GetValue(2) as string,
                row.GetValue(3) as string
            ),
            cancellationToken
        );

    // A topic in the trash has a leading tilde, but its events do not.
    public async Task<IReadOnlyList<string>> ListTopicsAsync(CancellationToken cancellationToken) =>
        await database.QueryAsync(
            "list topics",
            "SELECT ltrim(topic, '~') FROM oml_topic UNION SELECT topic FROM oml_event_dead",
            row => row.GetString(0),
            cancellationToken
        );

    public async Task<IReadOnlyList<string>> ListTopicsAsync(
        (string, string) eventTypes,
        CancellationToken cancellationToken
    )
    {
        var (one, other) = eventTypes;
        List<string> found = [];
        foreach (var topic in await ListTopicsAsync(cancellationToken))
        {
            var hasType = await database.ExecuteAsync(
                "list topics by their events",
                (connection, token) =>
                    EventTables.AnyAsync(
                        connection,
                        topic,
                        head => head.Type == one || head.Type == other,
                        token
                    ),
                cancellationToken
            );
            if (hasType)
                found.Add(topic);
        }
        return found;
    }

    public async Task<IReadOnlyList<TopicConsumer>> ListConsumersAsync(
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list subscriptions and learners",
            "SELECT ltrim(topic, '~'), grp, subscription, learner FROM oml_event_group WHERE subscription IS NOT NULL OR learner IS NOT NULL",
            row => new TopicConsumer(
                row.GetString(0),
                row.GetString(1),
                row.IsDBNull(2) ? null : DatabaseText.Parse<SubscriptionSpec>(row.GetString(2)),
                row.IsDBNull(3) ? null : DatabaseText.Parse<LearnerSpec>(row.GetString(3))
            ),
            cancellationToken
        );

    public Task ReadEventsAsync(
        string topic,
        Action<LoggedEvent> read,
        CancellationToken cancellationToken
    ) => new EventSearch(database, events, topic).ReadAsync(read, cancellationToken);

    public async Task ReadLearnedKeysAsync(
        string topic,
        Action<LearnedKey> read,
        CancellationToken cancellationToken
    )
    {
        foreach (var store in learned)
            await store.ReadAsync(topic, read, cancellationToken);
    }

    public Task<DatabaseFinding?> FindEventsAsync(
        string topic,
        ITopicFilter filter,
        CancellationToken cancellationToken
    ) => new EventSearch(database, events, topic).FindAsync(filter, learned, cancellationToken);

    public Task<IReadOnlyList<string>> ListPredictedModelsAsync(
        CancellationToken cancellationToken
    ) => new PredictionSearch(database).ListModelsAsync(cancellationToken);

    public Task ReadPredictionsAsync(
        string model,
        Action<StoredPrediction> read,
        CancellationToken cancellationToken
    ) => new PredictionSearch(database).ReadAsync(model, read, cancellationToken);

    public Task DeletePredictionsAsync(
        string model,
        IReadOnlyList<StoredPrediction> predictions,
        CancellationToken cancellationToken
    ) => new PredictionSearch(database).DeleteAsync(model, predictions, cancellationToken);

    public async Task<IReadOnlyList<DatabaseFinding>> FindRowsAsync(
        Func<string?, ErasedValues?> valuesOf,
        CancellationToken cancellationToken
    ) =>
        [
            .. await new TableSearch(database, valuesOf).FindAsync(cancellationToken),
            .. await new PredictionSearch(database).FindAsync(valuesOf, cancellationToken),
        ];

    // Orleans stores a key that looks like a GUID or a hexadecimal number in numeric columns; see NumericGrainKeys.
    private static string KeyOf(DbDataReader row, Dictionary<(string, string), string> spellings)
    {
        if (row.GetValue(3) is string key)
            return key.TrimStart('=');

        var first = row.GetInt64(1);
        var second = row.GetInt64(2);
        return first == 0
            ? spellings.GetValueOrDefault(
                (NumericGrainKeys.KindOf(row.GetString(0)), $"{second:x}"),
                $"{second:x}"
            )
            : $"{new Guid([.. BitConverter.GetBytes(first), .. BitConverter.GetBytes(second)]):N}";
    }

    private async Task<Dictionary<(string, string), string>> ReadSpellingsAsync(
        CancellationToken cancellationToken
    )
    {
        var rows = await database.QueryAsync(
            "read numeric names",
            "SELECT kind, number, owners FROM oml_numeric_key",
            row => ((row.GetString(0), row.GetString(1)), row.GetString(2).Split(' ')[0]),
            cancellationToken
        );
        return rows.ToDictionary();
    }
}
