using System.Data.Common;
using OrleansMl.Contracts.History;
using OrleansMl.Core.History;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.History;

/// <inheritdoc/>
internal sealed class SqlHistoryStore(Database database) : IHistoryStore
{
    private const int SpareSlots = 2;
    private const string Select =
        "SELECT name, generation, step, until_ticks, data FROM oml_history WHERE scope = @scope AND resolution = @resolution";

    public Task<IReadOnlyList<HistorySubject>> AddAsync(
        HistoryBatch batch,
        int maxSubjects,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync<IReadOnlyList<HistorySubject>>(
            "store the history of metrics",
            async (connection, token) =>
            {
                if (!await ClaimAsync(connection, batch, token))
                    return [];

                var subjects = new SqlHistorySubjects(database, connection, batch.At);
                var (admitted, rejected) = await subjects.AdmitAsync(
                    batch.Rows.Select(row => row.Subject),
                    maxSubjects,
                    token
                );
                var steps = batch
                    .Rows.Where(row => admitted.Contains(row.Subject))
                    .Where(row => row.Step >= HistoryResolution.Of(row.Range).FirstStep(batch.At))
                    .GroupBy(row => (row.Subject.Scope, row.Range, row.Step));
                foreach (var step in steps)
                    await MergeAsync(connection, [.. step], token);
                return rejected;
            },
            cancellationToken
        );

    public async Task<IReadOnlyList<HistoryRow>> ReadAsync(
        HistoryScope scope,
        string? name,
        HistoryRange range,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var resolution = HistoryResolution.Of(range);
        return await database.QueryAsync(
            "read the history of metrics",
            $"{Select}{(name is null ? "" : " AND name = @name")} AND step BETWEEN @first AND @last",
            row => Read(row, scope, range),
            cancellationToken,
            ("scope", (int)scope),
            ("resolution", (int)range),
            ("name", name),
            ("first", resolution.FirstStep(now)),
            ("last", resolution.StepOf(now))
        );
    }

    public async Task<int> CountAsync(HistoryScope scope, CancellationToken cancellationToken) =>
        (int)
            (long)
                (
                    await database.ScalarAsync(
                        "count the subjects of the history",
                        "SELECT count(*) FROM oml_history_subjects WHERE scope = @scope",
                        cancellationToken,
                        ("scope", (int)scope)
                    )
                )!;

    public async Task<IReadOnlyDictionary<string, long>> FindModelsAsync(
        IReadOnlyCollection<string> names,
        CancellationToken cancellationToken
    )
    {
        var models = await database.QueryAsync(
            "find the models of the history",
            $"SELECT key, created_ticks FROM oml_catalogue WHERE kind = @kind AND {database.InJsonArray("key", "@names")}",
            row => (row.GetString(0), row.GetInt64(1)),
            cancellationToken,
            ("kind", CatalogKinds.Model),
            ("names", DatabaseText.Json(names))
        );
        return models.ToDictionary();
    }

    /// <summary>Waits for other batches, and records this one. Returns false if it was added before.</summary>
    private static async Task<bool> ClaimAsync(
        DbConnection connection,
        HistoryBatch batch,
        CancellationToken cancellationToken
    )
    {
        await connection.RunAsync(
            "UPDATE oml_history_writers SET sequence = 0 WHERE writer = ''",
            cancellationToken
        );
        var changed = await connection.RunAsync(
            "INSERT INTO oml_history_writers (writer, sequence, stored_ticks) VALUES (@writer, @sequence, @now) ON CONFLICT (writer) DO UPDATE SET sequence = excluded.sequence, stored_ticks = excluded.stored_ticks WHERE oml_history_writers.sequence < excluded.sequence",
            cancellationToken,
            ("writer", batch.Writer),
            ("sequence", batch.Sequence),
            ("now", batch.At.UtcTicks)
        );
        return changed > 0;
    }

    /// <summary>Adds rows of one scope, range and step to the stored ones.</summary>
    private async Task MergeAsync(
        DbConnection connection,
        List<HistoryRow> rows,
        CancellationToken cancellationToken
    )
    {
        var scope = rows[0].Subject.Scope;
        var range = rows[0].Range;
        var step = rows[0].Step;

        // The spare slots keep a late sample of the oldest step, or one from a slow clock, from overwriting the newest step.
        var slot = (int)(step % (HistoryResolution.Of(range).Steps + SpareSlots));
        (string, object?)[] key =
        [
            ("scope", (int)scope),
            ("resolution", (int)range),
            ("slot", slot),
            ("step", step),
        ];
        var found = await connection.QueryAsync(
            $"{Select} AND {database.InJsonArray("name", "@names")} AND slot = @slot AND step = @step",
            row => Read(row, scope, range),
            cancellationToken,
            [.. key, ("names", DatabaseText.Json(rows.Select(row => row.Subject.Name)))]
        );

        var stored = found.ToDictionary(row => row.Subject);
        var merged = rows.Select(row => stored.GetValueOrDefault(row.Subject)?.Merge(row) ?? row);
        await connection.RunManyAsync(
            "INSERT INTO oml_history (scope, resolution, name, slot, generation, step, until_ticks, data) VALUES (@scope, @resolution, @name, @slot, @generation, @step, @until, @data) ON CONFLICT (scope, resolution, name, slot) DO UPDATE SET generation = excluded.generation, step = excluded.step, until_ticks = excluded.until_ticks, data = excluded.data",
            [.. merged.Select(Parameters)],
            cancellationToken
        );

        (string, object?)[] Parameters(HistoryRow row) =>
            [
                .. key,
                ("name", row.Subject.Name),
                ("generation", row.Subject.Generation),
                ("until", row.Until.UtcTicks),
                ("data", row.Data.ToArray()),
            ];
    }

    private static HistoryRow Read(DbDataReader row, HistoryScope scope, HistoryRange range) =>
        new(
            new HistorySubject(scope, row.GetString(0), row.GetInt64(1)),
            range,
            row.GetInt64(2),
            new DateTimeOffset(row.GetInt64(3), TimeSpan.Zero),
            row.GetFieldValue<byte[]>(4)
        );
}
