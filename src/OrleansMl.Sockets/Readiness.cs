using System.Threading.Tasks.Sources;

namespace OrleansMl.Sockets;

/// <summary>
/// A socket's readable or writable flag. Set by the loop and awaited by one owner, whose continuation runs on the setting thread. Clear it
/// before the I/O call, so that no event is lost.
/// </summary>
internal sealed class Readiness : IValueTaskSource
{
    private const int Unknown = 0;
    private const int Ready = 1;
    private const int Awaited = 2;

    private ManualResetValueTaskSourceCore<bool> _source;
    private int _state;

    /// <summary>Sets the flag and runs any waiter inline.</summary>
    public void Signal()
    {
        if (Interlocked.Exchange(ref _state, Ready) == Awaited)
            _source.SetResult(true);
    }

    public void Clear() => Interlocked.Exchange(ref _state, Unknown);

    /// <summary>Waits until the flag is set.</summary>
    public ValueTask WaitAsync()
    {
        if (Volatile.Read(ref _state) == Ready)
            return default;
        _source.Reset();
        return Interlocked.CompareExchange(ref _state, Awaited, Unknown) == Unknown
            ? new ValueTask(this, _source.Version)
            : default;
    }

    void IValueTaskSource.GetResult(short token) => _source.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation,
        object? state,
        short token,
        ValueTaskSourceOnCompletedFlags flags
    ) => _source.OnCompleted(continuation, state, token, flags);
}
