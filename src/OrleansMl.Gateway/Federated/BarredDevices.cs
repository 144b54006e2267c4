using System.Collections.Frozen;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;

namespace OrleansMl.Gateway.Federated;

/// <summary>This silo's copy of who is quarantined or blocked. It is read again when a device asks and the copy is old; without devices nothing is read. Thread-safe.</summary>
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

    /// <summary>Whether the device may take no part.</summary>
    public ValueTask<bool> ContainsAsync(long device)
    {
        var barred = Volatile.Read(ref _barred);
        if (barred is null)
            return new(ReadFirstAsync(device));
        if (time.GetElapsedTime(Volatile.Read(ref _readAt)) >= _refresh)
            _ = Read();
        return new(barred.Contains(device));
    }

    /// <summary>Reads again before the next answer: somebody was barred or released here.</summary>
    public void Forget() => Volatile.Write(ref _barred, null);

    private async Task<bool> ReadFirstAsync(long device)
    {
        await Read();
        // Without the database devices go on: their updates can't be accepted before it is back anyway.
        return Volatile.Read(ref _barred)?.Contains(device) ?? false;
    }

    private Task Read()
    {
        lock (_gate)
        {
            // On the pool: check-ins are answered on the threads that watch sockets.
            if (_reading is not { IsCompleted: false })
                _reading = Task.Run(ReadAsync);
            return _reading;
        }
    }

    private async Task ReadAsync()
    {
        // Also after a failure: the next try is due as late as after a success.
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
