using System.Buffers;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Aggregation;

namespace OrleansMl.Federated.Updates;

/// <summary>
/// The running sum of a leaf's updates. Uses twice the model's size in memory, regardless of the update count, and is rebuilt from the ledger
/// if lost. One thread at a time adds updates, batching those that are queued. Thread-safe.
/// </summary>
internal sealed class LeafSum : IDisposable
{
    /// <summary>Maximum updates per batch. One window of each is held in memory.</summary>
    private const int MaxBatchSize = 16;

    private readonly Lock _gate = new();
    private readonly Queue<Waiting> _waiting = new();
    private readonly FoldingService _threads;
    private readonly FixedPointSum[] _sums;
    private readonly long _elements;
    private readonly int _bits;
    private bool _busy;
    private bool _disposed;
    private Exception? _broken;

    /// <summary>Creates an empty sum.</summary>
    public LeafSum(RoundForm form, FoldingService threads)
    {
        _threads = threads;
        _elements = form.Layout.Elements;
        _bits = form.Plan.ScaleBits;
        _sums = new FixedPointSum[form.Strategy.Sums];
        for (var i = 0; i < _sums.Length; i++)
            _sums[i] = new FixedPointSum(_elements);
    }

    /// <summary>Whether an addition failed partway and corrupted the sum.</summary>
    public bool Broken
    {
        get
        {
            lock (_gate)
                return _broken is not null;
        }
    }

    /// <summary>Adds an update. Completes when it is included in the sum.</summary>
    /// <param name="update">Remains owned by the caller and is read until the task completes.</param>
    /// <param name="metadata">The ledger row's metadata, which supplies the coefficients.</param>
    public Task AddAsync(HeldUpdate update, UpdateMetadata metadata)
    {
        var waiting = new Waiting(update, metadata);
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            if (_broken is not null)
                return Task.FromException(_broken);
            _waiting.Enqueue(waiting);
            if (_busy)
                return waiting.Done.Task;
            _busy = true;
        }
        if (_elements < FoldingService.MinElements)
            while (FoldNextBatch()) { }
        else
            _threads.Enqueue(FoldCooperatively);
        return waiting.Done.Task;
    }

    /// <summary>Writes the sum as a <see cref="PartialSum"/>, once no additions are pending.</summary>
    public Task WriteAsync(Stream stream) => _threads.RunAsync(_elements, () =>
        {
            PartialSum.Write(stream, _sums);
            return true;
        });

    /// <summary>Releases the memory, after any addition in progress.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_disposed)
                return;
            _disposed = true;
            if (_busy)
                return;
        }
        Free();
    }

    /// <summary>Yields to other leaves between batches.</summary>
    private void FoldCooperatively()
    {
        if (!FoldNextBatch())
            return;
        try
        {
            _threads.Enqueue(FoldCooperatively);
        }
        catch (Contracts.UnavailableException error)
        {
            Break(error);
            while (FoldNextBatch()) { }
        }
    }

    /// <summary>Adds one batch of queued updates.</summary>
    /// <returns>False if the queue was empty; the next update restarts processing.</returns>
    private bool FoldNextBatch()
    {
        List<Waiting> batch = [];
        Exception? broken;
        bool disposed;
        lock (_gate)
        {
            broken = _broken;
            disposed = _disposed;
            while (batch.Count < MaxBatchSize && _waiting.TryDequeue(out var next))
                batch.Add(next);
            _busy = batch.Count > 0;
        }
        if (batch.Count == 0)
        {
            if (disposed)
                Free();
            return false;
        }
        if (disposed)
            broken ??= new ObjectDisposedException(nameof(LeafSum));
        try
        {
            if (broken is null)
                Fold(batch);
        }
        catch (Exception error)
        {
            Break(error);
            broken = error;
        }
        foreach (var update in batch)
            if (broken is null)
                update.Done.SetResult();
            else
                update.Done.SetException(broken);
        return true;
    }

    private void Break(Exception error)
    {
        lock (_gate)
            _broken ??= error;
    }

    private void Fold(List<Waiting> batch)
    {
        var slices = new UpdateSlice[batch.Count];
        for (var set = 0; set < _sums.Length; set++)
        {
            var floats = batch.ConvertAll(update =>
                update.Update.File.TryGetFloats(set, out var values) ? values : default
            );
            var buffers = floats.ConvertAll(values =>
                values.IsEmpty
                    ? ArrayPool<float>.Shared.Rent((int)Math.Min(RoundWindow.Elements, _elements))
                    : []
            );
            for (long window = 0; window < RoundWindow.Count(_elements); window++)
            {
                var (offset, count) = RoundWindow.At(window, _elements);
                for (var i = 0; i < slices.Length; i++)
                {
                    var values = floats[i].IsEmpty
                        ? buffers[i].AsMemory(0, count)
                        : floats[i].Slice((int)offset, count);
                    if (floats[i].IsEmpty)
                        batch[i].Update.File.Read(set, offset, buffers[i].AsSpan(0, count));
                    var metadata = batch[i].Facts;
                    slices[i] = new UpdateSlice(
                        values,
                        set == 0 ? metadata.Coefficient : metadata.Coefficient2
                    );
                }
                _sums[set].AddMany(offset, slices, _bits);
            }
            foreach (var buffer in buffers.Where(static b => b.Length > 0))
                ArrayPool<float>.Shared.Return(buffer);
        }
    }

    private void Free()
    {
        foreach (var sum in _sums)
            sum.Dispose();
    }

    private sealed record Waiting(HeldUpdate Update, UpdateMetadata Facts)
    {
        public TaskCompletionSource Done { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
