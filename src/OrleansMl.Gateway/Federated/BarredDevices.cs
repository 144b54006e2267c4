using System.Collections.Frozen;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;

namespace OrleansMl.Gateway.Federated;

/// <summary>This silo's cache of quarantined and blocked devices. It is refreshed only when a device request finds it stale. Thread-safe.</summary>
internal sealed partial class BarredDevices(
    IDeviceRegistry registry,
    TimeProvider time,
    IOptions<DeviceOptions> options,
    ILogger<BarredDevices> logger
)
{
    private readonly TimeSpan _refresh = TimeSpan.FromSeconds(options.Value.BarredRefreshSeconds);
    private readonly Lock _gate = new();
    private FrozenSet<long>? _barred;
    private long _readAt;
    private Task? _reading;

    public ValueTask<bool> ContainsAsync(long device)
    {
        var barred = Volatile.Read(ref _barred);
        if (barred is null)
            return new(ReadFirstAsync(device));
        if (time.GetElapsedTime(Volatile.Read(ref _readAt)) >= _refresh)
            _ = Read();
        return new(barred.Contains(device));
    }

    /// <summary>Invalidates the cache after a device was barred or released on this silo.</summary>
    public void Forget() => Volatile.Write(ref _barred, null);

    private async Task<bool> ReadFirstAsync(long device)
    {
        await Read();
        // Fail open during a database outage: updates cannot be accepted until it ends anyway.
        return Volatile.Read(ref _barred)?.Contains(device) ?? false;
    }

    private Task Read()
    {
        lock (_gate)
        {
            // Use the thread pool, since check-ins run on socket I/O threads.
            if (_reading is not { IsCompleted: false })
                _reading = Task.Run(ReadAsync);
            return _reading;
        }
    }

    private async Task ReadAsync()
    {
        // Set on failure too, so that a retry waits the normal interval.
        Volatile.Write(ref _readAt, time.GetTimestamp());
        try
        {
            var barred = await registry.ListBarredAsync(
                options.Value.MaxBarred,
                CancellationToken.None
            );
            Volatile.Write(ref _barred, barred.ToFrozenSet());
        }
        catch (Exception error)
        {
            LogFailed(error);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The list of blocked devices could not be read; this silo uses its cached copy."
    )]
    private partial void LogFailed(Exception error);
}
