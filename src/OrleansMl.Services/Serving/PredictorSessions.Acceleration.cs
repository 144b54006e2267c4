using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Serving.Acceleration;

namespace OrleansMl.Services.Serving;

/// <content>Keeps each accelerator within its memory budget, and moves versions between accelerators.</content>
internal sealed partial class PredictorSessions
{
    /// <summary>Reserves memory for a version that is about to load, evicting the least recently used versions until it fits.</summary>
    private void Reserve(SessionEntry entry, ServingGpu? gpu, long bytes)
    {
        List<LoadedModel> evicted = [];
        lock (_gate)
        {
            Charge(entry, gpu, bytes);
            while (FindEvictable(gpu) is { } oldest)
            {
                Remove(oldest.Version);
                evicted.Add(oldest);
            }
        }

        foreach (var old in evicted)
        {
            LogEvicted(old.Version);
            old.Release();
        }
    }

    /// <summary>Returns the next version to evict for a load on a GPU, or on the CPU if that is null. The caller must hold the lock.</summary>
    private LoadedModel? FindEvictable(ServingGpu? gpu)
    {
        var isOverBudget = gpu is null
            ? _reservedBytes > _options.MaxSessionBytes
            : gpu.ReservedBytes > gpu.BudgetBytes;
        if (isOverBudget && FindOldest(model => model.Gpu == gpu) is { } neighbor)
            return neighbor;
        return _warm.Count >= _options.SessionLimit ? FindOldest(_ => true) : null;

        LoadedModel? FindOldest(Func<LoadedModel, bool> filter) =>
            _warm.Values.Where(filter).MinBy(model => model.UsedAt);
    }

    /// <summary>Replaces an entry's reservation. The caller must hold the lock.</summary>
    private void Charge(SessionEntry entry, ServingGpu? gpu, long bytes)
    {
        if (entry.Shared is { } shared)
            _reservedBytes -= _shared.Remove(shared);
        Add(entry.Gpu, -entry.Bytes);
        entry.Gpu = gpu;
        entry.Bytes = bytes;
        entry.Shared = null;
        Add(gpu, bytes);

        void Add(ServingGpu? accelerator, long change)
        {
            if (accelerator is null)
                _reservedBytes += change;
            else
                accelerator.AddReservedBytes(change);
        }
    }

    /// <summary>Lowers the reservation of a version that has loaded, which needed its whole file, by the weights that it shares. The caller must hold the lock.</summary>
    private void ChargeSharedOnce(SessionEntry entry, LoadedModel model)
    {
        if (model.Session.SharedWeights is not { } shared)
            return;

        Charge(entry, gpu: null, Math.Max(0, entry.Bytes - _shared.MemoryOf(shared.UsedBytes)));
        _reservedBytes += _shared.Add(shared);
        entry.Shared = shared;
    }

    /// <summary>Unloads the versions that a failure affects. Their next request loads them elsewhere.</summary>
    private void OnGpuFailed(object? sender, GpuFailureEventArgs failure)
    {
        List<LoadedModel> affected;
        lock (_gate)
        {
            affected =
            [
                .. _warm.Values.Where(model =>
                    model.Gpu == failure.Gpu && model.Version == (failure.Version ?? model.Version)
                ),
            ];
            affected.ForEach(model => Remove(model.Version));
        }
        affected.ForEach(model => model.Release());
    }

    /// <summary>Moves a version if its policy's accelerator has changed, or if a GPU has become usable again.</summary>
    private Task MoveIfNeededAsync(LoadedModel model, ServingPolicySnapshot serving)
    {
        lock (_gate)
        {
            if (!model.Move.IsCompleted)
                return model.Move;

            // A cached policy may be older than the one that the version was loaded with.
            var requested =
                serving.Revision > model.PolicyRevision
                    ? ServingGpus.RequestOf(serving.Policy)
                    : model.Requested;
            var isMisplaced = model.Gpu is { } gpu
                ? requested != model.Requested && requested != gpu.Kind
                : _gpus.FindCandidates(model.Version, requested).Count > 0;
            if (!isMisplaced || model.Gpu is null)
            {
                model.Requested = requested;
                model.PolicyRevision = Math.Max(serving.Revision, model.PolicyRevision);
            }

            if (isMisplaced && _time.GetUtcNow() >= model.NextMoveAt)
                model.Move = Task.Run(() => MoveAsync(model));
            return model.Move;
        }
    }

    /// <summary>Loads a second copy of a version, while the first one keeps serving.</summary>
    private async Task MoveAsync(LoadedModel old)
    {
        var entry = new SessionEntry();
        LoadedModel? moved = null;
        try
        {
            moved = await _loader.LoadAsync(
                old.Version,
                ThrowIfOverBudget,
                (gpu, bytes) => Reserve(entry, gpu, bytes),
                needsGpu: old.Gpu is null
            );
        }
        catch (Exception error)
        {
            LogLoadFailed(error, old.Version);
            lock (_gate)
                old.NextMoveAt = _time.GetUtcNow() + _options.MaxRetryDelay;
        }

        var unused = moved;
        lock (_gate)
        {
            // The version may have been unloaded or evicted in the meantime.
            if (moved is not null && _warm.GetValueOrDefault(old.Version) == old)
            {
                if (_entries.TryGetValue(old.Version, out var replaced))
                    Charge(replaced, gpu: null, bytes: 0);
                entry.Model = moved;
                entry.Load = Task.FromResult(moved);
                moved.UsedAt = old.UsedAt;
                _entries[old.Version] = entry;
                _warm[old.Version] = moved;
                ChargeSharedOnce(entry, moved);
                unused = old;
            }
            else
                Charge(entry, gpu: null, bytes: 0);
        }
        unused?.Release();
    }

    private ModelPlacement? DescribePlacement(LoadedModel? model)
    {
        if (model?.Session is GpuSession session)
            return new()
            {
                Silo = _silo,
                Device = session.Gpu.Name,
                CpuNodes = session.CpuNodes,
            };
        if (model is null or { Requested: ServingDevice.Cpu })
            return null;

        return new()
        {
            Silo = _silo,
            Device = "cpu",
            Fallback = _gpus.ExplainFallback(model.Version, model.Requested),
        };
    }
}
