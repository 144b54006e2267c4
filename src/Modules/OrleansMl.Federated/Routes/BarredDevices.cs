using System.Collections.Frozen;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Federated.Routes;

/// <summary>This silo's cache of quarantined, blocked and forgotten devices. It is refreshed only when a device request finds it stale. Thread-safe.</summary>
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
    private ImmutableHashSet<long> _forgotten = [];
    private long _readAt;
    private Task? _reading;

    /// <exception cref="DeviceRejection">The device is barred or forgotten.</exception>
    public async ValueTask RequireAdmittedAsync(long device)
    {
        if (Volatile.Read(ref _barred) is null)
            await Read();
        else if (time.GetElapsedTime(Volatile.Read(ref _readAt)) >= _refresh)
            _ = Read();

        // Fail open during a database outage: updates cannot be accepted until it ends anyway.
        var isBarred = Volatile.Read(ref _barred)?.Contains(device) ?? false;
        if (Volatile.Read(ref _forgotten).Contains(device))
        {
            // The device may have rejoined through another silo, and a stale denial would make it erase its state.
            var row = await Task.Run(() => registry.FindAsync(device, CancellationToken.None));
            if (row is { Status: DeviceStatus.Deleted })
            {
                // Keeps it in the list, which a backend's grain relies on while it stays active.
                await registry.KeepForgottenAsync(device, CancellationToken.None);
                throw DeviceRejection.Forgotten();
            }

            isBarred = row is { Status: not DeviceStatus.Active };
        }

        if (isBarred)
            throw DeviceRejection.NotSelected(
                $"Device {device} is quarantined or blocked. An operator can restore its access."
            );
    }

    /// <summary>Invalidates the cache after a device was barred or released on this silo.</summary>
    public void Invalidate() => Volatile.Write(ref _barred, null);

    /// <summary>Forgets a device, with immediate effect on this silo.</summary>
    /// <inheritdoc cref="IDeviceRegistry.ForgetAsync" path="/returns"/>
    public async Task<string?> ForgetAsync(long device, CancellationToken cancellationToken)
    {
        var warning = await registry.ForgetAsync(device, cancellationToken);

        // A read that began earlier would overwrite the addition.
        await (Volatile.Read(ref _reading) ?? Task.CompletedTask);
        ImmutableInterlocked.Update(ref _forgotten, forgotten => forgotten.Add(device));
        return warning;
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
            // Devices that were forgotten earlier have no valid token.
            var forgotten = await registry.ListForgottenAsync(
                time.GetUtcNow().AddDays(-options.Value.TokenDays),
                options.Value.MaxBarred,
                CancellationToken.None
            );
            var barred = await registry.ListBarredAsync(
                options.Value.MaxBarred,
                CancellationToken.None
            );
            Volatile.Write(ref _forgotten, [.. forgotten]);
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
