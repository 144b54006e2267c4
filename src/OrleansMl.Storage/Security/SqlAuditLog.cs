using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Security;

/// <inheritdoc/>
internal sealed class SqlAuditLog(Database database, TimeProvider time) : IAuditLog
{
    private const int MaxLimit = 1000;
    private const int MaxName = 300;
    private const int MaxDetail = 4000;

    public Task RecordAsync(AuditEntry entry, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(entry);
        var request = entry.Request.Length > 0 ? entry.Request : Guid.NewGuid().ToString("N");
        var at = time.GetUtcNow().UtcTicks;
        // The key deduplicates a retry of a write that already succeeded.
        return database.RunGroupedAsync(
            "write the audit log",
            "INSERT INTO oml_audit (at_ticks, actor, action, subject, outcome, detail, origin, request) VALUES (@at, @actor, @action, @subject, @outcome, @detail, @origin, @request) ON CONFLICT (request, action, outcome) DO NOTHING",
            cancellationToken,
            ("at", at),
            ("actor", DatabaseText.Fit(entry.Actor, MaxName)),
            ("action", DatabaseText.Fit(entry.Action, MaxName)),
            ("subject", DatabaseText.Fit(entry.Subject, MaxName)),
            ("outcome", entry.Outcome.ToString()),
            ("detail", DatabaseText.Fit(entry.Detail, MaxDetail)),
            ("origin", DatabaseText.Fit(entry.Origin, MaxName)),
            ("request", DatabaseText.Fit(request, MaxName))
        );
    }

    public Task<int> DeleteAsync(
        DateTimeOffset before,
        int limit,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "delete expired audit entries",
            async (connection, token) =>
            {
                // The table's trigger allows deleting only below a cutoff, which no other transaction ever sees.
                await connection.RunAsync(
                    "INSERT INTO oml_audit_cutoff (before_ticks) VALUES (@before)",
                    token,
                    ("before", before.UtcTicks)
                );
                var deleted = await connection.RunAsync(
                    "DELETE FROM oml_audit WHERE id IN (SELECT id FROM oml_audit WHERE at_ticks < @before ORDER BY at_ticks LIMIT @limit)",
                    token,
                    ("before", before.UtcTicks),
                    ("limit", limit)
                );
                await connection.RunAsync("DELETE FROM oml_audit_cutoff", token);
                return deleted;
            },
            cancellationToken
        );

    public async Task<IReadOnlyList<AuditRecord>> ListAsync(
        AuditQuery query,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(query);
        if (query.Limit is < 1 or > MaxLimit)
            throw new InvalidInputException(
                Invariant(
                    $"The audit log page size must be 1 to {MaxLimit} records, got {query.Limit}."
                )
            );
        var sql = new StringBuilder(
            "SELECT id, at_ticks, actor, action, subject, outcome, detail, origin, request FROM oml_audit WHERE 1 = 1"
        );
        var parameters = new List<(string, object?)>();
        Add(query.Actor, "actor = @actor", "actor");
        DatabaseText.AddPrefix(sql, parameters, "action", query.ActionPrefix);
        DatabaseText.AddPrefix(sql, parameters, "subject", query.SubjectPrefix);
        Add(query.Request, "request = @request", "request");
        Add(query.From?.UtcTicks, "at_ticks >= @from", "from");
        Add(query.To?.UtcTicks, "at_ticks < @to", "to");
        Add(query.Before, "id < @before", "before");
        Add(query.Outcome?.ToString(), "outcome = @outcome", "outcome");
        if (query.OncePerChange)
            sql.Append(
                " AND (outcome <> 'Asked' OR NOT EXISTS (SELECT 1 FROM oml_audit ended WHERE ended.request = oml_audit.request AND ended.action = oml_audit.action AND ended.outcome <> 'Asked'))"
            );
        if (query.Projects is { } projects)
        {
            var name = $"substr(subject, {database.Position("subject", '/')} + 1)";
            var inProject = database.InJsonArray(database.SubstringThrough(name, '.'), "@projects");
            sql.Append($" AND ({inProject} OR {database.InJsonArray("subject", "@subjects")})");
            parameters.Add(("projects", DatabaseText.Json(projects.Select(each => $"{each}."))));
            parameters.Add(("subjects", DatabaseText.Json(query.AlsoSubjects)));
        }
        sql.Append(" ORDER BY id DESC LIMIT @limit");
        parameters.Add(("limit", query.Limit));
        return await database.QueryAsync(
            "read the audit log",
            sql.ToString(),
            row => new AuditRecord
            {
                Id = row.GetInt64(0),
                At = new DateTimeOffset(row.GetInt64(1), TimeSpan.Zero),
                Actor = row.GetString(2),
                Action = row.GetString(3),
                Subject = row.GetString(4),
                Outcome = Enum.Parse<AuditOutcome>(row.GetString(5)),
                Detail = row.GetString(6),
                Origin = row.GetString(7),
                Request = row.GetString(8),
            },
            cancellationToken,
            [.. parameters]
        );

        void Add(object? value, string condition, string name)
        {
            if (value is null)
                return;
            sql.Append(" AND ").Append(condition);
            parameters.Add((name, value));
        }
    }
}
