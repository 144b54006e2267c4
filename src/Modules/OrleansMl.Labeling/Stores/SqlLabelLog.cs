using System.Data.Common;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Manual.Ledger;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Labeling.Stores;

/// <inheritdoc/>
internal sealed class SqlLabelLog(Database database, TimeProvider time) : ILabelLog
{
    public Task<LabelReceipt> AppendAsync(
        string labeling,
        LabelCommand command,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "store labels",
            async (connection, token) =>
            {
                var (revision, edits) = await LockHeadAsync(connection, labeling, token);
                if (await FindAsync(connection, labeling, command, token) is { } first)
                    return first;
                if (edits + command.Count > ILabelLog.MaxEdits)
                    throw new ConflictException(
                        Invariant(
                            $"The labeling '{labeling}' can store at most {ILabelLog.MaxEdits} label changes. It already has {edits}, and this request would add {command.Count}. Export the labels and import them into a new labeling."
                        )
                    );

                await InsertAsync(connection, labeling, revision + 1, command, token);
                return new LabelReceipt
                {
                    Revision = revision + 1,
                    Stored = command.Count,
                    Notes = command.Notes,
                };
            },
            cancellationToken
        );

    public async Task<(long Revision, long DeletedAt)> GetHeadAsync(
        string labeling,
        CancellationToken cancellationToken
    )
    {
        var heads = await database.QueryAsync(
            "read the revision of labels",
            "SELECT revision, deleted_at FROM oml_label_heads WHERE labeling = @labeling",
            row => (row.GetInt64(0), row.GetInt64(1)),
            cancellationToken,
            ("labeling", labeling)
        );
        return heads.FirstOrDefault();
    }

    public async Task<IReadOnlyList<byte[]>> ReadAsync(
        string labeling,
        long after,
        long through,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read labels",
            "SELECT edits FROM oml_label_log WHERE labeling = @labeling AND revision > @after AND revision <= @through ORDER BY revision",
            row => row.GetFieldValue<byte[]>(0),
            cancellationToken,
            ("labeling", labeling),
            ("after", after),
            ("through", through)
        );

    public Task DeleteAsync(string labeling, CancellationToken cancellationToken) =>
        database.TransactAsync(
            "delete labels",
            async (connection, token) =>
            {
                await connection.RunAsync(
                    "UPDATE oml_label_heads SET revision = revision + 1, deleted_at = revision + 1, edit_count = 0 WHERE labeling = @labeling",
                    token,
                    ("labeling", labeling)
                );
                return await connection.RunAsync(
                    "DELETE FROM oml_label_log WHERE labeling = @labeling",
                    token,
                    ("labeling", labeling)
                );
            },
            cancellationToken
        );

    public Task EraseAsync(
        string labeling,
        IReadOnlySet<RowId> rows,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "erase labels",
            async (connection, token) =>
            {
                await LockHeadAsync(connection, labeling, token);
                var entries = await connection.QueryAsync(
                    "SELECT revision, edits FROM oml_label_log WHERE labeling = @labeling",
                    row =>
                        (
                            Revision: row.GetInt64(0),
                            Edits: LabelEdits.Decode(row.GetFieldValue<byte[]>(1))
                        ),
                    token,
                    ("labeling", labeling)
                );

                foreach (
                    var (revision, edits) in entries.Where(entry =>
                        entry.Edits.Any(edit => rows.Contains(edit.Row))
                    )
                )
                    await connection.RunAsync(
                        "UPDATE oml_label_log SET edits = @edits WHERE labeling = @labeling AND revision = @revision",
                        token,
                        ("labeling", labeling),
                        ("revision", revision),
                        (
                            "edits",
                            LabelEdits.Encode([.. edits.Where(edit => !rows.Contains(edit.Row))])
                        )
                    );

                return await connection.RunAsync(
                    "UPDATE oml_label_heads SET revision = revision + 1, deleted_at = revision + 1 WHERE labeling = @labeling",
                    token,
                    ("labeling", labeling)
                );
            },
            cancellationToken
        );

    // Writers of one labeling take turns, so that revisions commit in order and a reader never misses one.
    private async Task<(long Revision, long Edits)> LockHeadAsync(
        DbConnection connection,
        string labeling,
        CancellationToken cancellationToken
    )
    {
        await connection.RunAsync(
            "INSERT INTO oml_label_heads (labeling, revision, deleted_at, edit_count) VALUES (@labeling, 0, 0, 0) ON CONFLICT (labeling) DO NOTHING",
            cancellationToken,
            ("labeling", labeling)
        );
        var heads = await connection.QueryAsync(
            database.LockRow(
                "SELECT revision, edit_count FROM oml_label_heads WHERE labeling = @labeling"
            ),
            row => (row.GetInt64(0), row.GetInt64(1)),
            cancellationToken,
            ("labeling", labeling)
        );
        return heads[0];
    }

    private static async Task<LabelReceipt?> FindAsync(
        DbConnection connection,
        string labeling,
        LabelCommand command,
        CancellationToken cancellationToken
    )
    {
        var found = await connection.QueryAsync(
            "SELECT fingerprint, revision, edit_count, notes FROM oml_label_log WHERE labeling = @labeling AND caller = @caller AND command_id = @id",
            row =>
                (
                    Fingerprint: row.GetInt64(0),
                    Receipt: new LabelReceipt
                    {
                        Revision = row.GetInt64(1),
                        Stored = (int)row.GetInt64(2),
                        Notes = JsonSerializer.Deserialize<string[]>(row.GetString(3))!,
                    }
                ),
            cancellationToken,
            ("labeling", labeling),
            ("caller", command.Caller),
            ("id", command.Id)
        );
        if (found is not [var first])
            return null;

        return first.Fingerprint == command.Fingerprint
            ? first.Receipt
            : throw new ConflictException(
                $"The labeling '{labeling}' already received a different request with the command ID '{command.Id}'. Use a new ID for each request."
            );
    }

    private async Task InsertAsync(
        DbConnection connection,
        string labeling,
        long revision,
        LabelCommand command,
        CancellationToken cancellationToken
    )
    {
        await connection.RunAsync(
            "INSERT INTO oml_label_log (labeling, revision, caller, command_id, fingerprint, stored_at, edit_count, notes, edits) VALUES (@labeling, @revision, @caller, @id, @fingerprint, @at, @count, @notes, @edits)",
            cancellationToken,
            ("labeling", labeling),
            ("revision", revision),
            ("caller", command.Caller),
            ("id", command.Id),
            ("fingerprint", command.Fingerprint),
            ("at", time.GetUtcNow().ToUnixTimeMilliseconds()),
            ("count", (long)command.Count),
            ("notes", JsonSerializer.Serialize(command.Notes)),
            ("edits", command.Edits)
        );
        await connection.RunAsync(
            "UPDATE oml_label_heads SET revision = @revision, edit_count = edit_count + @count WHERE labeling = @labeling",
            cancellationToken,
            ("labeling", labeling),
            ("revision", revision),
            ("count", (long)command.Count)
        );
    }
}
