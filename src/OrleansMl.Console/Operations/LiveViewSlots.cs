using Microsoft.Extensions.Options;

namespace OrleansMl.Console.Operations;

/// <summary>Limits the number of concurrent live pages.</summary>
internal sealed class LiveViewSlots(IOptions<ConsoleOptions> options)
{
    private int _taken;

    public int Taken => Volatile.Read(ref _taken);

    /// <summary>Acquires a slot, or returns false if none is free.</summary>
    public bool TryTake()
    {
        if (Interlocked.Increment(ref _taken) <= options.Value.MaxLiveViews)
            return true;
        Interlocked.Decrement(ref _taken);
        return false;
    }

    public void Release() => Interlocked.Decrement(ref _taken);
}
