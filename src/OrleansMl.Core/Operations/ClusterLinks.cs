namespace OrleansMl.Core.Operations;

/// <summary>Holds this silo's latest <see cref="LinkStatus"/>, for requests to read from memory. It has one writer.</summary>
public sealed class ClusterLinks
{
    private volatile LinkStatus _status = new();
    private volatile TaskCompletionSource<string> _outage = NewSignal();

    /// <summary>Raised after each update. Handlers must not block.</summary>
    public event EventHandler? Updated;

    public LinkStatus Status => _status;

    /// <summary>A task that is complete during an <see cref="LinkStatus.Outage"/>, with its reason.</summary>
    public Task<string> Outage => _outage.Task;

    public void Update(LinkStatus status)
    {
        ArgumentNullException.ThrowIfNull(status);
        if (_status.Outage is not null && _status.Outage != status.Outage)
            _outage = NewSignal();

        _status = status;
        if (status.Outage is not null)
            _outage.TrySetResult(status.Outage);
        Updated?.Invoke(this, EventArgs.Empty);
    }

    private static TaskCompletionSource<string> NewSignal() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}
