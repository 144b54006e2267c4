using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Text.Json;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Federated.Stores;

internal sealed partial class SqlUpdateLedger
{
    /// <summary>Updates per page: at most about 13 MB with their data.</summary>
    private const int PageSize = 200;

    public Task<LedgerResult> AddAsync(
        UpdateEntry update,
        bool alone,
        CancellationToken cancellationToken
    ) => _writes.AddAsync(update, update.Inline.Length, alone, cancellationToken);

    public async IAsyncEnumerable<UpdateEntry> ReadAsync(
        string job,
        int round,
        int leaf,
        bool withData,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        // Page by device and base round, since a buffered round may hold two updates from one device.
        (long Device, int BaseRound) last = (0, 0);
        for (var more = true; more; )
        {
            var page = await _database.QueryAsync(
                "read updates",
                $"SELECT device, base_round, content, bytes, facts{(withData ? ", data" : "")} FROM oml_federated_update WHERE job = @job AND round = @round AND leaf = @leaf AND (device, base_round) > (@device, @base) ORDER BY device, base_round LIMIT {PageSize}",
                row => new UpdateEntry
                {
                    Job = job,
                    BaseRound = row.GetInt32(1),
                    Device = row.GetInt64(0),
                    Round = round,
                    Leaf = leaf,
                    Content = ArtifactId.Parse(row.GetString(2)),
                    Bytes = row.GetInt64(3),
                    Inline = withData ? row.GetFieldValue<byte[]>(5) : default,
                    Facts = DatabaseText.Parse<UpdateMetadata>(row.GetString(4)),
                },
                cancellationToken,
                ("job", job),
                ("round", round),
                ("leaf", leaf),
                ("device", last.Device),
                ("base", last.BaseRound)
            );
            foreach (var update in page)
                yield return update;
            more = page.Count == PageSize;
            if (more)
                last = (page[^1].Device, page[^1].BaseRound);
        }
    }

    private async Task<LedgerResult[]> InsertAsync(
        DbConnection connection,
        IReadOnlyList<UpdateEntry> updates,
        CancellationToken token
    )
    {
        var results = new LedgerResult[updates.Count];
        Array.Fill(results, LedgerResult.Closed);
        var open = await LockOpenAsync(connection, updates, token);
        // Write in a fixed order to avoid deadlocks.
        int[] candidates =
        [
            .. Enumerable
                .Range(0, updates.Count)
                .Where(i => open.Contains(LeafOf(updates[i])))
                .DistinctBy(i => KeyOf(updates[i]))
                .OrderBy(i => updates[i].Job, StringComparer.Ordinal)
                .ThenBy(i => updates[i].BaseRound)
                .ThenBy(i => updates[i].Device),
        ];
        var inserted = await InsertNewAsync(
            connection,
            Array.ConvertAll(candidates, i => updates[i]),
            token
        );
        foreach (var i in candidates.Where(i => inserted.Contains(KeyOf(updates[i]))))
            results[i] = LedgerResult.Added;
        var stored = candidates
            .Where(i => results[i] == LedgerResult.Added && updates[i].Inline.IsEmpty)
            .Select(i => updates[i])
            .GroupBy(update => Owner(update.Job, update.Round))
            .OrderBy(owned => owned.Key, StringComparer.Ordinal);
        foreach (var owned in stored)
            await ReferAsync(
                connection,
                owned.Key,
                [.. owned.Select(update => update.Content)],
                token
            );
        await CompareAsync(connection, updates, results, token);
        return results;
    }

    /// <summary>Locks the updates' leaf rows until the transaction ends and returns the open leaves.</summary>
    private async Task<HashSet<(string Job, int Round, int Leaf)>> LockOpenAsync(
        DbConnection connection,
        IReadOnlyList<UpdateEntry> updates,
        CancellationToken token
    )
    {
        var open = new HashSet<(string, int, int)>();
        var rounds = updates
            .GroupBy(update => (update.Job, update.Round))
            .OrderBy(round => round.Key.Job, StringComparer.Ordinal)
            .ThenBy(round => round.Key.Round);
        foreach (var round in rounds)
        {
            var leaves = string.Join(',', round.Select(update => update.Leaf).Distinct());
            var rows = await connection.QueryAsync(
                _database.LockRow(
                    $"SELECT leaf, phase FROM oml_federated_leaf WHERE job = @job AND round = @round AND leaf IN ({leaves}) ORDER BY leaf"
                ),
                row => (Leaf: row.GetInt32(0), Phase: row.GetInt32(1)),
                token,
                ("job", round.Key.Job),
                ("round", round.Key.Round)
            );
            open.UnionWith(
                rows.Where(row => row.Phase == Open)
                    .Select(row => (round.Key.Job, round.Key.Round, row.Leaf))
            );
        }
        return open;
    }

    /// <summary>Checks whether updates that were not inserted already exist, even if their leaf has since closed.</summary>
    private static async Task CompareAsync(
        DbConnection connection,
        IReadOnlyList<UpdateEntry> updates,
        LedgerResult[] results,
        CancellationToken token
    )
    {
        var rejected = Enumerable
            .Range(0, updates.Count)
            .Where(i => results[i] != LedgerResult.Added)
            .GroupBy(i => (updates[i].Job, updates[i].BaseRound));
        foreach (var same in rejected)
        {
            var devices = string.Join(',', same.Select(i => updates[i].Device).Distinct());
            var known = (
                await connection.QueryAsync(
                    $"SELECT device, content FROM oml_federated_update WHERE job = @job AND base_round = @base AND device IN ({devices})",
                    row => (Device: row.GetInt64(0), Content: row.GetString(1)),
                    token,
                    ("job", same.Key.Job),
                    ("base", same.Key.BaseRound)
                )
            ).ToDictionary(row => row.Device, row => row.Content);
            foreach (var i in same)
                if (known.TryGetValue(updates[i].Device, out var content))
                    results[i] =
                        content == updates[i].Content.Hex
                            ? LedgerResult.Repeated
                            : LedgerResult.OtherContent;
        }
    }

    private Task<int> ReferAsync(
        DbConnection connection,
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken token
    ) =>
        connection.RunAsync(
            $"INSERT INTO oml_artifact_reference (owner, artifact) {_database.SelectFromJsonArray("@owner", "@artifacts")} ON CONFLICT DO NOTHING",
            token,
            ("owner", owner),
            (
                "artifacts",
                JsonSerializer.Serialize(
                    artifacts.Select(id => id.Hex).Order(StringComparer.Ordinal)
                )
            )
        );

    private static (string Job, int Round, int Leaf) LeafOf(UpdateEntry update) =>
        (update.Job, update.Round, update.Leaf);

    private static (string Job, int BaseRound, long Device) KeyOf(UpdateEntry update) =>
        (update.Job, update.BaseRound, update.Device);

    /// <summary>Inserts the updates that are not stored yet, and returns their keys.</summary>
    private async Task<HashSet<(string Job, int BaseRound, long Device)>> InsertNewAsync(
        DbConnection connection,
        UpdateEntry[] updates,
        CancellationToken token
    )
    {
        HashSet<(string, int, long)> inserted = [];
        if (updates.Length == 0)
            return inserted;

        var insert = new SqlStatement(
            """
            INSERT INTO oml_federated_update (job, base_round, device, round, leaf, bytes, accepted_ticks, content, facts, data)
            SELECT given.job, given.base, given.device, given.round, given.leaf, given.bytes, @ticks, given.content, given.facts, given.data FROM @rows WHERE true
            ON CONFLICT (job, base_round, device) DO NOTHING RETURNING job, base_round, device
            """,
            ("ticks", _time.GetUtcNow().UtcTicks)
        )
        {
            Rows =
            [
                ("job", Array.ConvertAll(updates, update => update.Job)),
                ("base", Array.ConvertAll(updates, update => update.BaseRound)),
                ("device", Array.ConvertAll(updates, update => update.Device)),
                ("round", Array.ConvertAll(updates, update => update.Round)),
                ("leaf", Array.ConvertAll(updates, update => update.Leaf)),
                ("bytes", Array.ConvertAll(updates, update => update.Bytes)),
                ("content", Array.ConvertAll(updates, update => update.Content.Hex)),
                ("facts", Array.ConvertAll(updates, update => DatabaseText.Json(update.Facts))),
                ("data", Array.ConvertAll(updates, update => update.Inline.ToArray())),
            ],
            OnRow = row => inserted.Add((row.GetString(0), row.GetInt32(1), row.GetInt64(2))),
        };
        await _database.RunBatchAsync(connection, [insert], token);
        return inserted;
    }
}
