using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Selection;

namespace OrleansMl.Services.Federated.Selection;

/// <summary>
/// Devices that wait for work, first come, first served. Who takes one out of the line answers it, so that a place is never given to
/// a device that has just been told something else. Thread-safe.
/// </summary>
/// <param name="select">Asks for a device once more; under this line's lock.</param>
/// <param name="time">The clock.</param>
/// <param name="most">Devices at a time.</param>
internal sealed class WaitingDevices(
    Func<DeviceRequest, SelectionResult> select,
    TimeProvider time,
    int most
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

    /// <summary>Waits until there is work or the time is over.</summary>
    public async Task<SelectionResult> WaitAsync(
        DeviceRequest ask,
        TimeSpan longest,
        CancellationToken cancellationToken
    )
    {
        LinkedListNode<WaitingDevice> place;
        lock (_gate)
        {
            // A book that came since the device was refused woke only those in line.
            var answer = select(ask);
            if (answer.IsAccepted || _line.Count >= most)
                return answer;
            place = _line.AddLast(new WaitingDevice(ask));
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

    /// <summary>Gives work to those for whom there is some.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            for (var node = _line.First; node is not null; )
            {
                var next = node.Next;
                var answer = select(node.Value.Ask);
                if (answer.IsAccepted)
                {
                    _line.Remove(node);
                    node.Value.SetResult(answer);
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
            // Who is gone must not take a place.
            place.Value.SetResult(isGone ? default : select(place.Value.Ask));
        }
    }
}
