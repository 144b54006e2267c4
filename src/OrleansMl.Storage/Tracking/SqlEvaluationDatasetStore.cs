using System.Data.Common;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Evaluation;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Tracking;

/// <summary>Every change locks the dataset's row first, so the changes to one dataset are serial.</summary>
internal sealed class SqlEvaluationDatasetStore(Database database, TimeProvider time)
    : IEvaluationDatasetStore,
        ITrackingPurgeListener
{
    private const int MaxDatasets = 10_000;
    private const int MaxRecords = 100_000;
    private const int MaxRecordBytes = 1 << 20;
    private const int MaxPageBytes = 16 << 20;
    private const string Select = "SELECT document FROM oml_evaluation_dataset";

    private readonly TrackingDialect _dialect = TrackingDialect.Of(database);

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    public async Task AddAsync(EvaluationDataset dataset, CancellationToken cancellationToken)
    {
        var count = await database.ScalarAsync(
            "count evaluation datasets",
            "SELECT count(*) FROM oml_evaluation_dataset WHERE project = @project",
            cancellationToken,
            ("project", dataset.Project)
        );
        if ((long)count! >= MaxDatasets)
            throw new ConflictException(
                $"Project '{dataset.Project}' has {MaxDatasets} evaluation datasets, which is the limit. Delete some."
            );

        await database.RunAsync(
            "add an evaluation dataset",
            "INSERT INTO oml_evaluation_dataset (id, project, document) VALUES (@id, @project, @document) ON CONFLICT DO NOTHING",
            cancellationToken,
            ("id", dataset.Id),
            ("project", dataset.Project),
            ("document", DatabaseText.Json(dataset))
        );
    }

    public async Task<EvaluationDataset?> FindAsync(
        string id,
        CancellationToken cancellationToken
    ) =>
        (
            await database.QueryAsync(
                "read an evaluation dataset",
                $"{Select} WHERE id = @id",
                Read,
                cancellationToken,
                ("id", DatabaseText.Fit(id, 100))
            )
        ).SingleOrDefault();

    public async Task<IReadOnlyList<EvaluationDataset>> ListAsync(
        IReadOnlyCollection<string>? projects,
        CancellationToken cancellationToken
    ) =>
        projects is null
            ? await database.QueryAsync("list evaluation datasets", Select, Read, cancellationToken)
            : await database.QueryAsync(
                "list evaluation datasets",
                $"{Select} WHERE {_dialect.In("project", "@projects")}",
                Read,
                cancellationToken,
                ("projects", _dialect.List(projects))
            );

    public Task<EvaluationDataset> UpdateAsync(
        string id,
        Func<EvaluationDataset, EvaluationDataset> change,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "update an evaluation dataset",
            async (connection, token) =>
            {
                var changed = change(await LockAsync(connection, id, token));
                await SaveAsync(connection, changed, token);
                return changed;
            },
            cancellationToken
        );

    public Task DeleteAsync(string id, CancellationToken cancellationToken) =>
        database.TransactAsync(
            "delete an evaluation dataset",
            (connection, token) =>
                connection.RunAsync(
                    "DELETE FROM oml_evaluation_dataset WHERE id = @id; DELETE FROM oml_evaluation_record WHERE dataset = @id",
                    token,
                    ("id", id)
                ),
            cancellationToken
        );

    public Task<int> UpsertRecordsAsync(
        string id,
        IReadOnlyList<JsonObject> records,
        CancellationToken cancellationToken
    )
    {
        var byId = records.ToLookup(record => EvaluationRecords.IdOf(id, record));
        return database.TransactAsync(
            "store evaluation records",
            async (connection, token) =>
            {
                var dataset = await LockAsync(connection, id, token);
                if (records.Count == 0)
                    return 0;

                var inserted = await MergeAsync(connection, id, byId, token);
                if (dataset.RecordCount + inserted > MaxRecords)
                    throw new ConflictException(
                        Invariant(
                            $"An evaluation dataset can have at most {MaxRecords} records, but '{dataset.Name}' would have {dataset.RecordCount + inserted}. Split it."
                        )
                    );

                var changed = Revise(dataset, inserted) with
                {
                    Schema = EvaluationRecords.ExtendSchema(dataset.Schema, records),
                    UpdatedBy = records
                        .Select(EvaluationRecords.UserOf)
                        .LastOrDefault(user => user is not null),
                };
                await SaveAsync(connection, changed, token);
                return inserted;
            },
            cancellationToken
        );
    }

    // The offset is a sequence number, so deleting records does not shift later pages.
    public async Task<SearchPage<string>> ReadRecordsAsync(
        string id,
        int offset,
        int limit,
        CancellationToken cancellationToken
    )
    {
        const string From = "FROM oml_evaluation_record WHERE dataset = @id AND seq >= @first";
        var sizes = await database.QueryAsync(
            "measure evaluation records",
            $"SELECT seq, bytes {From} ORDER BY seq LIMIT @limit",
            row => (Seq: row.GetInt64(0), Bytes: row.GetInt64(1)),
            cancellationToken,
            ("id", id),
            ("first", (long)offset),
            ("limit", limit + 1L)
        );
        if (sizes.Count == 0)
            return new([], null);

        var count = 0;
        for (var bytes = 0L; count < Math.Min(limit, sizes.Count) && bytes < MaxPageBytes; count++)
            bytes += sizes[count].Bytes;

        var documents = await database.QueryAsync(
            "read evaluation records",
            $"SELECT document {From} AND seq <= @last ORDER BY seq",
            row => row.GetString(0),
            cancellationToken,
            ("id", id),
            ("first", (long)offset),
            ("last", sizes[count - 1].Seq)
        );
        return new(documents, count < sizes.Count ? (int)sizes[count].Seq : null);
    }

    public Task<int> DeleteRecordsAsync(
        string id,
        IReadOnlyList<string> recordIds,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "delete evaluation records",
            async (connection, token) =>
            {
                var dataset = await LockAsync(connection, id, token);
                var deleted = await connection.RunAsync(
                    $"DELETE FROM oml_evaluation_record WHERE dataset = @id AND {_dialect.In("id", "@ids")}",
                    token,
                    ("id", id),
                    ("ids", _dialect.List(recordIds))
                );
                if (deleted > 0)
                    await SaveAsync(connection, Revise(dataset, -deleted), token);
                return deleted;
            },
            cancellationToken
        );

    public Task PurgeRunAsync(TrackedRunInfo run, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public async Task PurgeExperimentAsync(
        Experiment experiment,
        CancellationToken cancellationToken
    )
    {
        foreach (var dataset in await ListAsync([experiment.Project], cancellationToken))
        {
            // A default experiment is purged only when its project is deleted.
            if (experiment.IsDefault)
                await DeleteAsync(dataset.Id, cancellationToken);
            else if (dataset.ExperimentIds.Contains(experiment.Id))
                await UpdateAsync(
                    dataset.Id,
                    stored =>
                        stored with
                        {
                            ExperimentIds = [.. stored.ExperimentIds.Except([experiment.Id])],
                        },
                    cancellationToken
                );
        }
    }

    private static EvaluationDataset Read(DbDataReader row) =>
        DatabaseText.Parse<EvaluationDataset>(row.GetString(0));

    private static Task<int> SaveAsync(
        DbConnection connection,
        EvaluationDataset dataset,
        CancellationToken token
    ) =>
        connection.RunAsync(
            "UPDATE oml_evaluation_dataset SET document = @document WHERE id = @id",
            token,
            ("id", dataset.Id),
            ("document", DatabaseText.Json(dataset))
        );

    private EvaluationDataset Revise(EvaluationDataset dataset, int addedRecords) =>
        dataset with
        {
            RecordCount = dataset.RecordCount + addedRecords,
            Revision = dataset.Revision + 1,
            UpdatedAt = Now,
        };

    private async Task<EvaluationDataset> LockAsync(
        DbConnection connection,
        string id,
        CancellationToken token
    ) =>
        (
            await connection.QueryAsync(
                database.LockRow($"{Select} WHERE id = @id"),
                Read,
                token,
                ("id", id)
            )
        ).SingleOrDefault() ?? throw new NotFoundException($"Evaluation dataset '{id}' not found.");

    /// <summary>Writes the merged records, and returns how many are new.</summary>
    private async Task<int> MergeAsync(
        DbConnection connection,
        string id,
        ILookup<string, JsonObject> byId,
        CancellationToken token
    )
    {
        var stored = (
            await connection.QueryAsync(
                $"SELECT id, document FROM oml_evaluation_record WHERE dataset = @id AND {_dialect.In("id", "@ids")}",
                row => (row.GetString(0), row.GetString(1)),
                token,
                ("id", id),
                ("ids", _dialect.List(byId.Select(sent => sent.Key)))
            )
        ).ToDictionary();
        var last = (long)
            (
                await connection.ScalarAsync(
                    "SELECT coalesce(max(seq), 0) FROM oml_evaluation_record WHERE dataset = @id",
                    token,
                    ("id", id)
                )
            )!;

        List<object?[]> rows = [];
        var now = Now;
        foreach (var sent in byId)
        {
            var record = stored.TryGetValue(sent.Key, out var json)
                ? JsonNode.Parse(json)!.AsObject()
                : null;
            var document = sent.Aggregate(record, (merged, next) =>
                        EvaluationRecords.Merge(merged, next, id, now)
                    )!
                .ToJsonString();
            if (document.Length > MaxRecordBytes)
                throw new InvalidInputException(
                    $"An evaluation record can take at most {MaxRecordBytes} bytes as JSON, got {document.Length}. Log large content as an artifact and refer to it."
                );
            rows.Add([id, sent.Key, record is null ? ++last : 0L, (long)document.Length, document]);
        }

        await _dialect.InsertAsync(
            connection,
            "oml_evaluation_record (dataset, id, seq, bytes, document)",
            "(dataset, id) DO UPDATE SET bytes = excluded.bytes, document = excluded.document",
            rows,
            token
        );
        return rows.Count - stored.Count;
    }
}
