using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Erasure;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Erasure;

/// <summary>Finds and deletes the keys of erased entities in a topic's learners.</summary>
internal sealed class LearnerKeySearch(Database database, string topic, ErasedValues values)
{
    public async Task<List<(string Group, int Partition, string Key)>> FindAsync(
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

        List<(string, int, string)> found = [];
        foreach (var (name, field) in learners)
            await database.ScanAsync(
                "SELECT part, entity FROM oml_learner_key WHERE topic = @topic AND grp = @grp",
                row =>
                {
                    if (row.GetString(1) is var key && Concerns(key, field))
                        found.Add((name, row.GetInt32(0), key));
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

        await database.TransactAsync(
            "erase a learner's keys",
            (connection, token) =>
                connection.RunManyAsync(
                    "DELETE FROM oml_learner_key WHERE topic = @topic AND grp = @grp AND part = @part AND entity = @entity",
                    [
                        .. keys.Select(
                            (string, object?)[] (key) =>
                                [
                                    ("topic", topic),
                                    ("grp", key.Group),
                                    ("part", key.Partition),
                                    ("entity", key.Key),
                                ]
                        ),
                    ],
                    token
                ),
            cancellationToken
        );
        await ReloadAsync(cancellationToken);
    }

    // A key does not show whether its events held it as a string or as a number.
    private bool Concerns(string key, string field) =>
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
            "UPDATE oml_learner_range SET session = '' WHERE topic = @topic",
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
