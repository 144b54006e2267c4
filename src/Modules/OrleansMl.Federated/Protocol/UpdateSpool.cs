using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Gateway.Datasets;

namespace OrleansMl.Federated.Protocol;

/// <summary>Stores large and partial updates on disk, one per device, until the task ends. Thread-safe.</summary>
internal sealed class UpdateSpool : IDisposable
{
    private static readonly TimeSpan SweepEvery = TimeSpan.FromMinutes(1);
    private readonly ConcurrentDictionary<long, PartialUpdate> _updates = new();
    private readonly Spool _spool;
    private readonly TimeProvider _time;
    private readonly int _maxUpdates;
    private readonly ITimer _sweep;

    public UpdateSpool(Spool spool, TimeProvider time, IOptions<DeviceOptions> options)
    {
        _spool = spool;
        _time = time;
        _maxUpdates = options.Value.MaxPartialUpdates;
        _sweep = time.CreateTimer(_ => Sweep(), null, SweepEvery, SweepEvery);
    }

    /// <summary>Finds a partial update; null if nothing was received.</summary>
    public PartialUpdate? Find(in TaskClaims task, ArtifactId content) =>
        _updates.TryGetValue(task.Device, out var update)
        && update.Task.Job == task.Job
        && update.Task.Round == task.Round
        && update.Content == content
            ? update
            : null;

    /// <summary>Starts or resumes an update, discarding any other update from the device.</summary>
    /// <exception cref="OverloadedException">The limit on partial updates is reached.</exception>
    /// <exception cref="Gateway.Operations.RequestException">507: the disk is full.</exception>
    public PartialUpdate Open(in TaskClaims task, ArtifactId content, long total)
    {
        if (Find(task, content) is { } known && known.Total == total)
            return known;
        if (_updates.TryRemove(task.Device, out var old))
            old.Dispose();
        if (_updates.Count >= _maxUpdates)
            throw new OverloadedException(
                $"This silo has reached its limit of {_maxUpdates} partially uploaded updates ({DeviceOptions.Section}:{nameof(DeviceOptions.MaxPartialUpdates)}). Try again later, or use another silo."
            );
        _spool.RequireSpace(total);
        var update = new PartialUpdate(task, content, total, _spool.CreateFolder());
        if (_updates.TryAdd(task.Device, update))
            return update;
        update.Dispose();
        // A dropped connection may have just started the same update.
        if (Find(task, content) is { } same && same.Total == total)
            return same;
        throw new ConflictException(
            $"Device {task.Device} started uploading two different updates at the same time. Upload one update at a time."
        );
    }

    /// <summary>Deletes a processed update.</summary>
    public void Drop(PartialUpdate update)
    {
        if (_updates.TryRemove(new(update.Task.Device, update)))
            update.Dispose();
    }

    public void Dispose()
    {
        _sweep.Dispose();
        foreach (var update in _updates.Values)
            Drop(update);
    }

    private void Sweep()
    {
        var now = _time.GetUtcNow();
        foreach (var update in _updates.Values)
        {
            if (update.Task.Expires <= now)
                Drop(update);
        }
    }
}
