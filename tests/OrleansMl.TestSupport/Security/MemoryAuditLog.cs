using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.TestSupport.Security;

public sealed class MemoryAuditLog(TimeProvider? time = null) : IAuditLog
{
    private readonly Lock _gate = new();
    private readonly List<AuditRecord> _records = [];
    private long _lastId;

    public bool Down { get; set; }

    /// <summary>All records, oldest first.</summary>
    public IReadOnlyList<AuditRecord> Records
    {
        get
        {
            lock (_gate)
                return [.. _records];
        }
    }

    /// <summary>Resets to the initial state.</summary>
    public void Forget()
    {
        lock (_gate)
            _records.Clear();
        Down = false;
    }

    public Task RecordAsync(AuditEntry entry, CancellationToken cancellationToken)
    {
        if (Down)
            throw new UnavailableException("The audit log is away.");
        var record = new AuditRecord
        {
            Id = 0,
            At = (time ?? TimeProvider.System).GetUtcNow(),
            Actor = entry.Actor,
            Action = entry.Action,
            Subject = entry.Subject,
            Outcome = entry.Outcome,
            Detail = entry.Detail,
            Origin = entry.Origin,
            Request = entry.Request.Length > 0 ? entry.Request : $"{Guid.NewGuid():N}",
        };
        lock (_gate)
            if (!_records.Any(known => Key(known) == Key(record)))
                _records.Add(record with { Id = ++_lastId });
        return Task.CompletedTask;

        static (string, string, AuditOutcome) Key(AuditRecord record) =>
            (record.Request, record.Action, record.Outcome);
    }

    public Task<int> DeleteAsync(
        DateTimeOffset before,
        int limit,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
        {
            var expired = _records.Where(record => record.At < before).Take(limit).ToHashSet();
            return Task.FromResult(_records.RemoveAll(expired.Contains));
        }
    }

    public Task<IReadOnlyList<AuditRecord>> ListAsync(
        AuditQuery query,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IReadOnlyList<AuditRecord>>([
            .. Records
                .Reverse()
                .Where(record =>
                    record.Actor == (query.Actor ?? record.Actor)
                    && record.Action.StartsWith(query.ActionPrefix ?? "", StringComparison.Ordinal)
                    && record.Subject.StartsWith(
                        query.SubjectPrefix ?? "",
                        StringComparison.Ordinal
                    )
                    && record.Request == (query.Request ?? record.Request)
                    && record.At >= (query.From ?? DateTimeOffset.MinValue)
                    && record.At < (query.To ?? DateTimeOffset.MaxValue)
                    && record.Id < (query.Before ?? long.MaxValue)
                    && record.Outcome == (query.Outcome ?? record.Outcome)
                    && !(query.OncePerChange && IsSuperseded(record))
                    && IsInProjects(record.Subject, query)
                )
                .Take(query.Limit),
        ]);

    private bool IsSuperseded(AuditRecord record) =>
        record.Outcome is AuditOutcome.Asked
        && Records.Any(other =>
            (other.Request, other.Action) == (record.Request, record.Action)
            && other.Outcome is not AuditOutcome.Asked
        );

    private static bool IsInProjects(string subject, AuditQuery query) =>
        query.Projects is null
        || query.AlsoSubjects.Contains(subject)
        || query.Projects.Any(project =>
            subject.Split('/', 2)[^1].StartsWith($"{project}.", StringComparison.Ordinal)
        );
}
