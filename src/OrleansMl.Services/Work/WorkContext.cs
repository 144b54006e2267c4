using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>An attempt's context: its document, the last checkpoint and progress reporting.</summary>
public sealed class WorkContext<TDocument, TResult>
    where TDocument : class
    where TResult : class
{
    // Throttles progress: an attempt may report every row, and watchers do not refresh any faster.
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromMilliseconds(250);
    private readonly IWorkLink _link;
    private readonly TimeProvider _time;
    private readonly CancellationToken _stop;
    private readonly TimeLeft _timeLeft;
    private long _reportedAt;

    internal WorkContext(
        WorkStart start,
        TDocument document,
        IWorkLink link,
        TimeProvider time,
        CancellationToken stop
    )
    {
        _link = link;
        _time = time;
        _timeLeft = new(time);
        _stop = stop;
        Id = start.Id;
        Attempt = start.Attempt;
        Slots = start.Slots;
        Document = document;
        Start = start;
        MadeOf = start.MadeOf;
        if (start.Checkpoint is { } checkpoint)
            Checkpoint = JsonSerializer.Deserialize<TResult>(checkpoint, ContractsJson.Options);
    }

    internal WorkStart Start { get; }

    internal IWorkLink Link => _link;

    public string Id { get; }

    /// <summary>The attempt's number, from 1.</summary>
    public int Attempt { get; }

    /// <summary>The attempt's slots, for example <c>silo-1/cuda:0</c>.</summary>
    public IReadOnlyList<string> Slots { get; }

    public TDocument Document { get; }

    /// <summary>The inputs that <see cref="IDerivedWork{TDocument, TResult}"/> resolved at submission.</summary>
    public IReadOnlyList<string> MadeOf { get; }

    /// <summary>An earlier attempt's checkpoint, or null.</summary>
    public TResult? Checkpoint { get; }

    /// <summary>Reports progress. A checkpoint is durable on return; without one, frequent calls are cheap.</summary>
    /// <exception cref="OperationCanceledException">The task was cancelled, or a newer attempt has taken over.</exception>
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
            _timeLeft.AddTo(progress),
            checkpoint is null ? null : JsonSerializer.Serialize(checkpoint, ContractsJson.Options),
            _stop
        );
    }

    /// <summary>Stores an output file for the task's lifetime, replacing any of the same name.</summary>
    public Task<ArtifactId> StoreAsync(string name, Stream content) =>
        _link.StoreAsync(name, content, _stop);
}
