using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.History;
using OrleansMl.Core.History;
using OrleansMl.Core.Security;
using OrleansMl.Services.History;

namespace OrleansMl.Grains.Tests.History;

/// <summary>Records the batches that silos send to the store.</summary>
internal sealed class BatchLog : IHistoryStore
{
    private readonly ConcurrentDictionary<(string, long), HistoryBatch> _batches = new();

    /// <summary>Whether a batch is recorded but its writer is told that it failed.</summary>
    public bool LosesResponses { get; set; }

    /// <summary>When every model was created.</summary>
    public DateTimeOffset ModelsCreatedAt { get; set; }

    public HistoryRecorder CreateRecorder(TimeProvider time, HistoryOptions? options = null) =>
        new(
            this,
            new HistoryGenerations(this, new KeyRing(time, Options.Create(new KeyRingOptions()))),
            Options.Create(options ?? new HistoryOptions()),
            time,
            NullLogger<HistoryRecorder>.Instance
        );

    /// <summary>Returns a subject's history as a reader would derive it from the batches.</summary>
    public MetricHistory Derive(
        HistoryScope scope,
        string name,
        HistoryRange range,
        DateTimeOffset now
    ) =>
        new HistoryTimeline(range, now, Rows(HistoryScope.Cluster, "", range)).Build(
            scope,
            name,
            Rows(scope, name, range)
        );

    public Task<IReadOnlyList<HistorySubject>> AddAsync(
        HistoryBatch batch,
        int maxSubjects,
        CancellationToken cancellationToken
    )
    {
        _batches.TryAdd((batch.Writer, batch.Sequence), batch);
        return LosesResponses
            ? throw new UnavailableException("The connection was lost.")
            : Task.FromResult<IReadOnlyList<HistorySubject>>([]);
    }

    public Task<IReadOnlyDictionary<string, long>> FindModelsAsync(
        IReadOnlyCollection<string> names,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IReadOnlyDictionary<string, long>>(
            names.ToDictionary(name => name, _ => ModelsCreatedAt.UtcTicks)
        );

    public Task<IReadOnlyList<HistoryRow>> ReadAsync(
        HistoryScope scope,
        string? name,
        HistoryRange range,
        DateTimeOffset now,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    public Task<int> CountAsync(HistoryScope scope, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    private IEnumerable<HistoryRow> Rows(HistoryScope scope, string name, HistoryRange range) =>
        _batches
            .Values.SelectMany(batch => batch.Rows)
            .Where(row => (row.Subject.Scope, row.Subject.Name, row.Range) == (scope, name, range))
            .GroupBy(row => row.Step)
            .Select(step => step.Aggregate((sum, row) => sum.Merge(row)));
}
