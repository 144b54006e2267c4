using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Rounds.Screening;

namespace OrleansMl.Federated.Devices;

/// <summary>
/// Reports this silo's device activity: each day's first request, bytes transferred, and updates rejected for their content. A rejection counts once per device and
/// round, so retries are not penalized. Flushes every second and retains data after a failed write. Thread-safe.
/// </summary>
internal sealed partial class DeviceNotes : IDisposable
{
    /// <summary>Capacity of the rejection deduplication set (about 50 bytes per entry), which is cleared when full.</summary>
    private const int MaxEntries = 100_000;

    /// <summary>Spreads the writes that all devices would cause after midnight. A device beyond the limit is recorded on a later request.</summary>
    private const int MaxContactsPerFlush = 1_000;

    private const int DevicesPerWord = 64;

    private readonly IDeviceRegistry _devices;
    private readonly TimeProvider _time;
    private readonly ILogger<DeviceNotes> _logger;
    private readonly DelayedFlush _flush;
    private readonly Lock _gate = new();
    private readonly HashSet<(string Job, int Round, long Device)> _known = [];
    private readonly Dictionary<long, (long Down, long Up)> _moved = [];

    /// <summary>One bit for each device that was recorded on <see cref="_day"/>.</summary>
    private readonly ConcurrentDictionary<long, ulong> _seen = new();
    private List<DeviceReport> _reports = [];
    private int _day;
    private int _contacts;

    public DeviceNotes(IDeviceRegistry devices, TimeProvider time, ILogger<DeviceNotes> logger)
    {
        _devices = devices;
        _time = time;
        _logger = logger;
        _flush = new DelayedFlush(time, () => _ = WriteAsync());
    }

    /// <summary>Records a rejection if it counts against the device's reputation.</summary>
    /// <param name="task">The task that the update belongs to.</param>
    /// <param name="rejection">One of <see cref="Contracts.Federated.UpdateRefusals"/>.</param>
    /// <param name="quarantineAfter">The number of rejections within 30 days at which the job quarantines a device.</param>
    public void Add(TaskClaims task, string rejection, int quarantineAfter)
    {
        if (!Reputation.Counts(rejection))
            return;
        lock (_gate)
        {
            if (_known.Count >= MaxEntries)
                _known.Clear();
            if (!_known.Add((task.Job, task.Round, task.Device)))
                return;
            _reports.Add(
                new DeviceReport
                {
                    Device = task.Device,
                    Refusals = 1,
                    QuarantineAfter = quarantineAfter,
                }
            );
            _flush.Request();
        }
    }

    /// <summary>Records a device's downloaded and uploaded bytes.</summary>
    public void RecordTransfer(long device, long down, long up)
    {
        lock (_gate)
        {
            var before = _moved.GetValueOrDefault(device);
            _moved[device] = (before.Down + down, before.Up + up);
            _flush.Request();
        }
    }

    /// <summary>Records a device's request, once a day. Later requests take no lock.</summary>
    public void RecordContact(long device)
    {
        var today = DateOnly.FromDateTime(_time.GetUtcNow().UtcDateTime).DayNumber;
        var word = device / DevicesPerWord;
        var bit = 1UL << (int)(device % DevicesPerWord);
        if (Volatile.Read(ref _day) == today && (_seen.GetValueOrDefault(word) & bit) != 0)
            return;

        lock (_gate)
        {
            if (_day != today)
            {
                _seen.Clear();
                Volatile.Write(ref _day, today);
            }

            if (_contacts >= MaxContactsPerFlush)
                return;

            _contacts++;
            _seen[word] = _seen.GetValueOrDefault(word) | bit;
            _moved.TryAdd(device, default);
            _flush.Request();
        }
    }

    public void Dispose() => _flush.Dispose();

    private async Task WriteAsync()
    {
        List<DeviceReport> reports;
        lock (_gate)
        {
            reports = _reports;
            _reports = [];
            reports.AddRange(
                _moved.Select(static moved => new DeviceReport
                {
                    Device = moved.Key,
                    BytesDown = moved.Value.Down,
                    BytesUp = moved.Value.Up,
                })
            );
            _moved.Clear();
            _contacts = 0;
        }
        try
        {
            await _devices.ReportAsync(reports, CancellationToken.None);
        }
        catch (Exception error)
        {
            LogFailed(error, reports.Count);
            lock (_gate)
            {
                if (_reports.Count < MaxEntries)
                    _reports.AddRange(reports);
                _flush.Request();
            }
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Count} device reports could not be written yet; will retry."
    )]
    private partial void LogFailed(Exception error, int count);
}
