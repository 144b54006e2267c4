using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>An attempt's work: what is to be done, what an earlier attempt had reached, and who wants to know of it.</summary>
public sealed class WorkContext<TDocument, TResult>
    where TDocument : class
    where TResult : class
{
    // Watchers see no more anyway, and an attempt may count each row.
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromMilliseconds(250);
    private readonly IWorkLink _link;
    private readonly TimeProvider _time;
    private readonly CancellationToken _stop;
    private long _reportedAt;

    internal WorkContext(
        WorkStart start,
        TDocument document,
        IWorkLink link,
        TimeProvider time,
        CancellationToken stop
    )
    {
        (_link, _time, _stop) = (link, time, stop);
        (Id, Attempt, Slots, Document) = (start.Id, start.Attempt, start.Slots, document);
        (Start, MadeOf) = (start, start.MadeOf);
        if (start.Checkpoint is { } checkpoint)
            Checkpoint = JsonSerializer.Deserialize<TResult>(checkpoint, ContractsJson.Options);
    }

    internal WorkStart Start { get; }

    internal IWorkLink Link => _link;

    /// <summary>The work's id.</summary>
    public string Id { get; }

    /// <summary>The attempt's number, from 1.</summary>
    public int Attempt { get; }

    /// <summary>The attempt's slots, for example <c>silo-1/cuda:0</c>.</summary>
    public IReadOnlyList<string> Slots { get; }

    /// <summary>What is to be done.</summary>
    public TDocument Document { get; }

    /// <summary>What <see cref="IDerivedWork{TDocument, TResult}"/> found that the work depends on, when it was submitted.</summary>
    public IReadOnlyList<string> MadeOf { get; }

    /// <summary>What an earlier attempt had reached; null: nothing.</summary>
    public TResult? Checkpoint { get; }

    /// <summary>Tells how far the attempt is. With a checkpoint it is durable when this returns; without one it costs nothing when called often.</summary>
    /// <exception cref="OperationCanceledException">The attempt is to stop: the work was cancelled, or a newer attempt has it.</exception>
    public Task ReportAsync(
        long done,
        long? of = null,
        string unit = "",
        TResult? checkpoint = null
    ) =>
        ReportAsync(
            new WorkProgress
            {
                Done = done,
                Total = of,
                Unit = unit,
            },
            checkpoint
        );

    /// <inheritdoc cref="ReportAsync(long, long?, string, TResult?)"/>
    public async Task ReportAsync(WorkProgress progress, TResult? checkpoint = null)
    {
        ArgumentNullException.ThrowIfNull(progress);
        _stop.ThrowIfCancellationRequested();
        if (
            checkpoint is null
            && _reportedAt != 0
            && progress.Done != progress.Total
            && _time.GetElapsedTime(_reportedAt) < ReportPeriod
        )
            return;
        _reportedAt = _time.GetTimestamp();
        await _link.ReportAsync(
            progress,
            checkpoint is null ? null : JsonSerializer.Serialize(checkpoint, ContractsJson.Options),
            _stop
        );
    }

    /// <summary>Stores a file that the work makes; it is kept as long as the work. The same name again replaces it.</summary>
    public Task<ArtifactId> StoreAsync(string name, Stream content) =>
        _link.StoreAsync(name, content, _stop);
}
