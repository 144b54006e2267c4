using System.Data.Common;
using OrleansMl.Contracts.History;
using OrleansMl.Core.History;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.History;

/// <summary>Keeps the number of subjects within its limit, inside the transaction of a batch.</summary>
internal sealed class SqlHistorySubjects(
    Database database,
    DbConnection connection,
    DateTimeOffset now
)
{
    private const int MaxExpiredPerBatch = 20;
    private static readonly TimeSpan Expiry = TimeSpan.FromDays(32);
    private static readonly TimeSpan Idle = TimeSpan.FromDays(1);

    /// <summary>Registers subjects. Those of an earlier generation than the stored one are neither admitted nor rejected.</summary>
    public async Task<(HashSet<HistorySubject> Admitted, List<HistorySubject> Rejected)> AdmitAsync(
        IEnumerable<HistorySubject> subjects,
        int limit,
        CancellationToken cancellationToken
    )
    {
        await DeleteExpiredAsync(cancellationToken);

        HashSet<HistorySubject> admitted = [];
        List<HistorySubject> rejected = [];
        foreach (var scope in subjects.Distinct().GroupBy(subject => subject.Scope))
        {
            var known = await FindAsync(scope.Key, scope, cancellationToken);
            var current = scope
                .Where(each => each.Generation >= known.GetValueOrDefault(each.Name, long.MaxValue))
                .ToList();
            foreach (var successor in current.Where(each => each.Generation > known[each.Name]))
                await DeleteAsync(scope.Key, successor.Name, cancellationToken);
            await SaveAsync(current, cancellationToken);

            var added = scope.Where(each => !known.ContainsKey(each.Name)).ToList();
            var fitting = await MakeSpaceAsync(scope.Key, added.Count, limit, cancellationToken);
            await SaveAsync(added.Take(fitting), cancellationToken);

            admitted.UnionWith(current.Concat(added.Take(fitting)));
            rejected.AddRange(added.Skip(fitting));
        }
        return (admitted, rejected);
    }

    private async Task<Dictionary<string, long>> FindAsync(
        HistoryScope scope,
        IEnumerable<HistorySubject> subjects,
        CancellationToken cancellationToken
    )
    {
        var rows = await connection.QueryAsync(
            $"SELECT name, generation FROM oml_history_subjects WHERE scope = @scope AND {database.InJsonArray("name", "@names")}",
            row => (row.GetString(0), row.GetInt64(1)),
            cancellationToken,
            ("scope", (int)scope),
            ("names", DatabaseText.Json(subjects.Select(subject => subject.Name)))
        );
        return rows.ToDictionary();
    }

    private Task<int> SaveAsync(
        IEnumerable<HistorySubject> subjects,
        CancellationToken cancellationToken
    ) =>
        connection.RunManyAsync(
            "INSERT INTO oml_history_subjects (scope, name, generation, stored_ticks) VALUES (@scope, @name, @generation, @now) ON CONFLICT (scope, name) DO UPDATE SET stored_ticks = excluded.stored_ticks",
            [.. subjects.Select(Parameters)],
            cancellationToken
        );

    private (string, object?)[] Parameters(HistorySubject subject) =>
        [
            ("scope", (int)subject.Scope),
            ("name", subject.Name),
            ("generation", subject.Generation),
            ("now", now.UtcTicks),
        ];

    /// <summary>Deletes idle subjects if necessary, and returns how many new ones fit.</summary>
    private async Task<int> MakeSpaceAsync(
        HistoryScope scope,
        int wanted,
        int limit,
        CancellationToken cancellationToken
    )
    {
        if (wanted == 0)
            return 0;

        var stored = await connection.QueryAsync(
            "SELECT name, stored_ticks FROM oml_history_subjects WHERE scope = @scope ORDER BY stored_ticks, name",
            row => (Name: row.GetString(0), Ticks: row.GetInt64(1)),
            cancellationToken,
            ("scope", (int)scope)
        );
        var evicted = stored
            .Where(subject => subject.Ticks < (now - Idle).UtcTicks)
            .Take(stored.Count + wanted - limit)
            .ToList();
        foreach (var (name, _) in evicted)
            await DeleteAsync(scope, name, cancellationToken);
        return Math.Clamp(limit - stored.Count + evicted.Count, 0, wanted);
    }

    private async Task DeleteExpiredAsync(CancellationToken cancellationToken)
    {
        (string, object?) cutoff = ("cutoff", (now - Expiry).UtcTicks);
        await connection.RunAsync(
            "DELETE FROM oml_history_writers WHERE writer <> '' AND stored_ticks < @cutoff",
            cancellationToken,
            cutoff
        );

        var expired = await connection.QueryAsync(
            $"SELECT scope, name FROM oml_history_subjects WHERE stored_ticks < @cutoff LIMIT {MaxExpiredPerBatch}",
            row => ((HistoryScope)row.GetInt32(0), row.GetString(1)),
            cancellationToken,
            cutoff
        );
        foreach (var (scope, name) in expired)
            await DeleteAsync(scope, name, cancellationToken);
    }

    private async Task DeleteAsync(
        HistoryScope scope,
        string name,
        CancellationToken cancellationToken
    )
    {
        (string, object?)[] key = [("scope", (int)scope), ("name", name)];
        await connection.RunAsync(
            "DELETE FROM oml_history_subjects WHERE scope = @scope AND name = @name",
            cancellationToken,
            key
        );

        // Naming each resolution lets the database use the primary key.
        foreach (var resolution in HistoryResolution.All)
            await connection.RunAsync(
                "DELETE FROM oml_history WHERE scope = @scope AND resolution = @resolution AND name = @name",
                cancellationToken,
                [.. key, ("resolution", (int)resolution.Range)]
            );
    }
}
