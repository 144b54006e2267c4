using OrleansMl.Federated.Core.Selection;

namespace OrleansMl.Federated.Selection;

/// <summary>
/// A FIFO queue of devices waiting for tasks. The thread that dequeues a device completes its request, so a slot is never assigned to a device
/// that already got another response. Thread-safe.
/// </summary>
/// <param name="select">Retries selection for a device. Called under the queue's lock.</param>
/// <param name="max">The queue's capacity.</param>
internal sealed class WaitingDevices(
    Func<DeviceRequest, SelectionResult> select,
    TimeProvider time,
    int max
)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<WaitingDevice> _line = new();

    public int Count
    {
        get
        {
            lock (_gate)
                return _line.Count;
        }
    }

    /// <summary>Waits for a task or the timeout.</summary>
    /// <param name="onlyReason">If set, a rejection for any other reason ends the wait.</param>
    public async Task<SelectionResult> WaitAsync(
        DeviceRequest request,
        TimeSpan longest,
        string? onlyReason,
        CancellationToken cancellationToken
    )
    {
        var device = new WaitingDevice(request, onlyReason);
        LinkedListNode<WaitingDevice> place;
        lock (_gate)
        {
            // Retry first: a book that arrived since the rejection woke only devices already queued.
            var response = select(request);
            if (device.IsAnsweredBy(response) || _line.Count >= max)
                return response;
            place = _line.AddLast(device);
        }
        await using var timer = time.CreateTimer(
            _ => Leave(place, isGone: false),
            null,
            longest,
            Timeout.InfiniteTimeSpan
        );
        await using var gone = cancellationToken.UnsafeRegister(
            _ => Leave(place, isGone: true),
            null
        );
        var found = await place.Value.Task;
        cancellationToken.ThrowIfCancellationRequested();
        return found;
    }

    /// <summary>Assigns available tasks to waiting devices.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            for (var node = _line.First; node is not null; )
            {
                var next = node.Next;
                var response = select(node.Value.Ask);
                if (node.Value.IsAnsweredBy(response))
                {
                    _line.Remove(node);
                    node.Value.SetResult(response);
                }
                node = next;
            }
        }
    }

    private void Leave(LinkedListNode<WaitingDevice> place, bool isGone)
    {
        lock (_gate)
        {
            if (place.List is null)
                return;
            _line.Remove(place);
            // A disconnected device must not take a slot.
            place.Value.SetResult(isGone ? default : select(place.Value.Ask));
        }
    }
}
