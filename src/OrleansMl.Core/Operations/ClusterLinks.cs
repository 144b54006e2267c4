using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Core.Operations;

/// <summary>Holds this silo's latest <see cref="LinkStatus"/>, for requests to read from memory. It has one writer.</summary>
public sealed class ClusterLinks
{
    private volatile LinkStatus _status = new();
    private volatile TaskCompletionSource<string> _outage = NewSignal();
    private volatile TaskCompletionSource<string> _suspension = NewSignal();

    /// <summary>Raised after each update. Handlers must not block.</summary>
    public event EventHandler? Updated;

    public LinkStatus Status => _status;

    /// <summary>A task that is complete during an <see cref="LinkStatus.Outage"/>, with its reason.</summary>
    public Task<string> Outage => _outage.Task;

    /// <summary>Whether this silo is suspended instead of removed when it is half-connected.</summary>
    public bool IsSuspendable { get; init; }

    /// <summary>The latest rollback that this silo has found recorded in the database, or null.</summary>
    public DatabaseRollback? Rollback { get; set; }

    /// <summary>Starts an operation, and abandons it if this silo is suspended meanwhile.</summary>
    /// <exception cref="UnavailableException">The silo is suspended. The operation may still be running.</exception>
    public Task UnlessSuspendedAsync(Func<Task> start)
    {
        ArgumentNullException.ThrowIfNull(start);
        if (!IsSuspendable)
            return start();

        var suspension = _suspension.Task;
        var operation = suspension.IsCompleted ? null : start();
        return operation is { IsCompleted: true } ? operation : RaceAsync(operation, suspension);
    }

    public void Update(LinkStatus status)
    {
        ArgumentNullException.ThrowIfNull(status);
        if (_status.Outage is not null && _status.Outage != status.Outage)
            _outage = NewSignal();

        if (_status.IsSuspended && !status.IsSuspended)
            _suspension = NewSignal();

        _status = status;
        if (status.IsSuspended)
            _suspension.TrySetResult(status.CutOff ?? "");
        if (status.Outage is not null)
            _outage.TrySetResult(status.Outage);
        Updated?.Invoke(this, EventArgs.Empty);
    }

    private static async Task RaceAsync(Task? operation, Task<string> suspension)
    {
        if (operation is not null && await Task.WhenAny(operation, suspension) == operation)
        {
            await operation;
            return;
        }

        _ = operation?.ContinueWith(ended => ended.Exception, TaskScheduler.Default);
        throw new UnavailableException($"{await suspension} Retry the request.")
        {
            IsOutage = true,
        };
    }

    private static TaskCompletionSource<string> NewSignal() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}
