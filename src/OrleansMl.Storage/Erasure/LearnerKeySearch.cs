using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Events;
using OrleansMl.Core.Learners;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Erasure;

/// <summary>Finds and deletes the keys of erased entities in a topic's learners, and the events about them that other keys have sampled.</summary>
internal sealed class LearnerKeySearch(Database database, string topic, ErasedValues values)
{
    private const int KeysPerTransaction = 500;
    private const string AtKey =
        "topic = @topic AND grp = @grp AND part = @part AND entity = @entity";
    private const string EndSessions =
        "UPDATE oml_learner_range SET session = '' WHERE topic = @topic";

    public async Task<List<(string Group, int Partition, string Key, bool IsErased)>> FindAsync(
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

        List<(string, int, string, bool)> found = [];
        foreach (var (name, field) in learners)
            await database.ScanAsync(
                "SELECT part, entity, state FROM oml_learner_key WHERE topic = @topic AND grp = @grp",
                row =>
                {
                    var partition = row.GetInt32(0);
                    var key = row.GetString(1);
                    var isErased = Concerns(
                        key,
                        fields.GetValueOrDefault((name, partition)) ?? field
                    );
                    if (
                        isErased
                        || KeyErasure.RemoveSamples(row.GetFieldValue<byte[]>(2), values)
                            is not null
                    )
                        found.Add((name, partition, key, isErased));
                },
                cancellationToken,
                ("topic", topic),
                ("grp", name)
            );
        return found;
    }

    /// <summary>Call it after the entities' events are deleted, so that a replay cannot bring their keys back.</summary>
    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        // From here on, no checkpoint can store a key that was learned from those events.
        await ReloadAsync(cancellationToken);
        var keys = await FindAsync(cancellationToken);
        if (keys.Count == 0)
            return;

        foreach (var batch in keys.Chunk(KeysPerTransaction))
            await database.TransactAsync(
                "erase a learner's keys",
                async (connection, token) =>
                {
                    // An owner that has loaded one of these keys would store its samples again.
                    await connection.RunAsync(EndSessions, token, ("topic", topic));
                    foreach (var (group, partition, key, isErased) in batch)
                    {
                        (string, object?)[] at =
                        [
                            ("topic", topic),
                            ("grp", group),
                            ("part", partition),
                            ("entity", key),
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
                            && KeyErasure.RemoveSamples(state, values) is { } rest
                        )
                            await connection.RunAsync(
                                $"UPDATE oml_learner_key SET state = @state WHERE {AtKey}",
                                token,
                                [.. at, ("state", rest)]
                            );
                    }
                    return batch.Length;
                },
                cancellationToken
            );
        await ReloadAsync(cancellationToken);
    }

    private bool Concerns(string key, string fields) =>
        KeyFields.Parse(fields) is [_, _, ..] names
            ? names
                .Zip(KeyFields.ListValues(key))
                .Any(part => ConcernsValue(part.Second, part.First))
            : ConcernsValue(key, fields);

    // A key does not show whether its events held it as a string or as a number.
    private bool ConcernsValue(string key, string field) =>
        values.Identifies(key, field, [])
        || (
            long.TryParse(key, CultureInfo.InvariantCulture, out _)
            && values.Identifies(key, field, [], ColumnKind.Integer)
        )
        || values.OccursIn(key);

    // Ends the sessions. The new revision makes the owners discard their memory within one renewal of their leases.
    private async Task ReloadAsync(CancellationToken cancellationToken)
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
