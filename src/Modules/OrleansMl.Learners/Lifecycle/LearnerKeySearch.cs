using System.Data.Common;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Erasure;
using OrleansMl.Storage.Erasure;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Learners.Lifecycle;

/// <summary>Finds and deletes the keys of erased entities in a topic's learners, and the events about them that other keys have sampled.</summary>
internal sealed class LearnerKeySearch(Database database) : ILearnedKeys
{
    private const int KeysPerTransaction = 500;
    private const string AtKey =
        "topic = @topic AND grp = @grp AND part = @part AND entity = @entity";
    private const string EndSessions =
        "UPDATE oml_learner_range SET session = '' WHERE topic = @topic";

    public async Task ReadAsync(
        string topic,
        Action<LearnedKey> read,
        CancellationToken cancellationToken
    )
    {
        var learners = await database.QueryAsync(
            "list learners",
            "SELECT grp, learner FROM oml_event_group WHERE topic = @topic AND learner IS NOT NULL",
            row =>
                (
                    Name: row.GetString(0),
                    Field: DatabaseText.Parse<LearnerSpec>(row.GetString(1)).Online.PerKey
                ),
            cancellationToken,
            ("topic", topic)
        );

        // Keys that were set aside may come from another field.
        var ranges = await database.QueryAsync(
            "list the learners' key fields",
            "SELECT grp, part, state FROM oml_learner_range WHERE topic = @topic AND state IS NOT NULL",
            row => ((row.GetString(0), row.GetInt32(1)), KeyErasure.KeyFieldOf(row.GetString(2))),
            cancellationToken,
            ("topic", topic)
        );
        var fields = ranges.ToDictionary();

        foreach (var (name, field) in learners)
            await database.ScanAsync(
                "SELECT part, entity, state FROM oml_learner_key WHERE topic = @topic AND grp = @grp",
                row =>
                    read(
                        KeyErasure.Describe(
                            name,
                            row.GetInt32(0),
                            row.GetString(1),
                            fields.GetValueOrDefault((name, row.GetInt32(0))) ?? field,
                            row.GetFieldValue<byte[]>(2)
                        )
                    ),
                cancellationToken,
                ("topic", topic),
                ("grp", name)
            );
    }

    public async Task<int> CountAsync(
        string topic,
        ITopicFilter filter,
        CancellationToken cancellationToken
    ) => (await FindAsync(topic, filter, cancellationToken)).Count;

    private async Task<List<(LearnedKey Key, bool IsErased)>> FindAsync(
        string topic,
        ITopicFilter filter,
        CancellationToken cancellationToken
    )
    {
        List<(LearnedKey, bool)> found = [];
        await ReadAsync(
            topic,
            key =>
            {
                var isErased = filter.Removes(key);
                if (isErased || filter.FindEvents(key).Count > 0)
                    found.Add((key, isErased));
            },
            cancellationToken
        );
        return found;
    }

    public async Task DeleteAsync(
        string topic,
        ITopicFilter filter,
        CancellationToken cancellationToken
    )
    {
        // From here on, no checkpoint can store a key that was learned from those events.
        await ReloadAsync(topic, cancellationToken);
        var keys = await FindAsync(topic, filter, cancellationToken);
        if (keys.Count == 0)
            return;

        foreach (var batch in keys.Chunk(KeysPerTransaction))
            await database.TransactAsync(
                "erase a learner's keys",
                async (connection, token) =>
                {
                    // An owner that has loaded one of these keys would store its samples again.
                    await connection.RunAsync(EndSessions, token, ("topic", topic));
                    foreach (
                        var range in batch
                            .Select(each => (each.Key.Learner, each.Key.Partition))
                            .Distinct()
                    )
                        await RemoveFirstEventsAsync(topic, connection, range, token);
                    foreach (var (key, isErased) in batch)
                    {
                        (string, object?)[] at =
                        [
                            ("topic", topic),
                            ("grp", key.Learner),
                            ("part", key.Partition),
                            ("entity", key.Key),
                        ];
                        if (isErased)
                            await connection.RunAsync(
                                $"DELETE FROM oml_learner_key WHERE {AtKey}",
                                token,
                                at
                            );
                        else if (
                            await connection.ScalarAsync(
                                $"SELECT state FROM oml_learner_key WHERE {AtKey}",
                                token,
                                at
                            )
                            is byte[] state
                        )
                            await connection.RunAsync(
                                $"UPDATE oml_learner_key SET state = @state WHERE {AtKey}",
                                token,
                                [
                                    .. at,
                                    (
                                        "state",
                                        KeyErasure.RemoveEvents(state, filter.FindEvents(key))
                                    ),
                                ]
                            );
                    }
                    return batch.Length;
                },
                cancellationToken
            );
        await ReloadAsync(topic, cancellationToken);
    }

    private static async Task RemoveFirstEventsAsync(
        string topic,
        DbConnection connection,
        (string Learner, int Partition) range,
        CancellationToken cancellationToken
    )
    {
        const string AtRange = "topic = @topic AND grp = @grp AND part = @part";
        (string, object?)[] at =
        [
            ("topic", topic),
            ("grp", range.Learner),
            ("part", range.Partition),
        ];
        if (
            await connection.ScalarAsync(
                $"SELECT state FROM oml_learner_range WHERE {AtRange}",
                cancellationToken,
                at
            )
                is string state
            && KeyErasure.RemoveFirstEvents(state) is { } rest
        )
            await connection.RunAsync(
                $"UPDATE oml_learner_range SET state = @state WHERE {AtRange}",
                cancellationToken,
                [.. at, ("state", rest)]
            );
    }

    // Ends the sessions. The new revision makes the owners discard their memory within one renewal of their leases.
    private async Task ReloadAsync(string topic, CancellationToken cancellationToken)
    {
        await database.RunAsync(
            "end a learner's sessions",
            EndSessions,
            cancellationToken,
            ("topic", topic)
        );
        await database.RunAsync(
            "restart a topic's learners",
            "UPDATE oml_event_group SET revision = revision + 1 WHERE topic = @topic AND learner IS NOT NULL",
            cancellationToken,
            ("topic", topic)
        );
    }
}
