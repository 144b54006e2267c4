using System.Data.Common;
using System.Globalization;
using OrleansMl.Federated.Core;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Federated.Stores;

/// <inheritdoc cref="ISecureMessages"/>
internal sealed class SqlSecureMessages : ISecureMessages
{
    private readonly Database _database;
    private readonly LedgerWrites<SecureMessage> _writes;

    public SqlSecureMessages(Database database, TimeProvider time, FederatedStorageOptions options)
    {
        _database = database;
        _writes = new(database, time, options, "write device messages", InsertAsync);
    }

    public Task<LedgerResult> AddAsync(
        SecureMessage message,
        CancellationToken cancellationToken
    ) => _writes.AddAsync(message, message.Content.Length, alone: false, cancellationToken);

    public Task CloseStepAsync(
        string job,
        int round,
        int leaf,
        int step,
        CancellationToken cancellationToken
    ) =>
        _database.RunAsync(
            "close a step",
            "UPDATE oml_federated_leaf SET step = @step WHERE job = @job AND round = @round AND leaf = @leaf AND step < @step",
            cancellationToken,
            ("step", step),
            ("job", job),
            ("round", round),
            ("leaf", leaf)
        );

    public async Task<SecureMessages> ReadAsync(
        string job,
        int round,
        int leaf,
        CancellationToken cancellationToken
    ) =>
        await _database.TransactAsync(
            "read the secure aggregation steps of a round",
            async (connection, token) =>
            {
                (string, object?)[] which = [("job", job), ("round", round), ("leaf", leaf)];
                const string Where = "WHERE job = @job AND round = @round AND leaf = @leaf";
                // Lock the leaf's row first, so that no message is added between the two reads.
                var step = await connection.ScalarAsync(
                    _database.LockRow($"SELECT step FROM oml_federated_leaf {Where}"),
                    token,
                    which
                );
                var messages = await connection.QueryAsync(
                    $"SELECT step, sender, data FROM oml_federated_message {Where} ORDER BY step, sender",
                    row => new SecureMessage
                    {
                        Job = job,
                        Round = round,
                        Leaf = leaf,
                        Step = row.GetInt32(0),
                        Device = row.GetInt64(1),
                        Content = row.GetFieldValue<byte[]>(2),
                    },
                    token,
                    which
                );
                return new SecureMessages(
                    step is null ? -1 : Convert.ToInt32(step, CultureInfo.InvariantCulture),
                    messages
                );
            },
            cancellationToken
        );

    public Task ForgetAsync(string job, int beforeRound, CancellationToken cancellationToken) =>
        _database.RunAsync(
            "delete the steps of rounds",
            "DELETE FROM oml_federated_message WHERE job = @job AND round < @before",
            cancellationToken,
            ("job", job),
            ("before", beforeRound)
        );

    private async Task<LedgerResult[]> InsertAsync(
        DbConnection connection,
        IReadOnlyList<SecureMessage> messages,
        CancellationToken token
    )
    {
        var results = new LedgerResult[messages.Count];
        var leaves = Enumerable
            .Range(0, messages.Count)
            .GroupBy(i => (messages[i].Job, messages[i].Round, messages[i].Leaf))
            .OrderBy(leaf => leaf.Key.Job, StringComparer.Ordinal)
            .ThenBy(leaf => leaf.Key.Round)
            .ThenBy(leaf => leaf.Key.Leaf);
        foreach (var leaf in leaves)
        {
            var closed = await connection.ScalarAsync(
                _database.LockRow(
                    "SELECT step FROM oml_federated_leaf WHERE job = @job AND round = @round AND leaf = @leaf"
                ),
                token,
                ("job", leaf.Key.Job),
                ("round", leaf.Key.Round),
                ("leaf", leaf.Key.Leaf)
            );
            var last = closed is null
                ? int.MaxValue
                : Convert.ToInt32(closed, CultureInfo.InvariantCulture);
            foreach (var i in leaf)
                results[i] = await AddAsync(connection, messages[i], last, token);
        }
        return results;
    }

    /// <summary>Inserts messages individually: a step has only a few hundred, and a retry's result depends on the stored row.</summary>
    private static async Task<LedgerResult> AddAsync(
        DbConnection connection,
        SecureMessage message,
        int closed,
        CancellationToken token
    )
    {
        (string, object?)[] key =
        [
            ("job", message.Job),
            ("round", message.Round),
            ("leaf", message.Leaf),
            ("step", message.Step),
            ("sender", message.Device),
        ];
        var content = message.Content.ToArray();
        if (message.Step > closed)
        {
            var added = await connection.RunAsync(
                "INSERT INTO oml_federated_message (job, round, leaf, step, sender, data) VALUES (@job, @round, @leaf, @step, @sender, @data) ON CONFLICT (job, round, leaf, step, sender) DO NOTHING",
                token,
                [.. key, ("data", content)]
            );
            if (added > 0)
                return LedgerResult.Added;
        }
        var known = await connection.ScalarAsync(
            "SELECT data FROM oml_federated_message WHERE job = @job AND round = @round AND leaf = @leaf AND step = @step AND sender = @sender",
            token,
            key
        );
        return known is not byte[] first ? LedgerResult.Closed
            : first.AsSpan().SequenceEqual(content) ? LedgerResult.Repeated
            : LedgerResult.OtherContent;
    }
}
