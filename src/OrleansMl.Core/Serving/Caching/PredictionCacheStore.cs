using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Serving.Caching;

/// <summary>
/// A segmented LRU cache of predictions, bounded by bytes. New entries are probationary; the first hit moves them to the protected segment,
/// which holds four fifths of the capacity. Probationary entries are evicted first, so one-off calls do not displace repeated ones. Not
/// thread-safe.
/// </summary>
internal sealed class PredictionCacheStore(long maxBytes)
{
    private readonly Dictionary<RequestDigest, LinkedListNode<CachedPrediction>> _entries = [];
    private readonly LinkedList<CachedPrediction> _probation = new();
    private readonly LinkedList<CachedPrediction> _protected = new();
    private readonly long _maxProtected = maxBytes / 5 * 4;
    private long _protectedBytes;

    public long Bytes { get; private set; }

    public int Count => _entries.Count;

    /// <summary>The number of entries evicted for capacity.</summary>
    public long Evictions { get; private set; }

    /// <summary>The number of entries removed on expiry.</summary>
    public long Expirations { get; private set; }

    /// <summary>Returns the entry with a reference added for the caller, or null if it is absent or expired.</summary>
    public CachedPrediction? Take(RequestDigest key, long now)
    {
        if (!_entries.TryGetValue(key, out var node))
            return null;
        if (now >= node.Value.ExpiresAt)
        {
            Expirations++;
            Remove(node);
            return null;
        }
        Promote(node);
        node.Value.Memory.Hold();
        return node.Value;
    }

    /// <summary>Adds or replaces an entry. Returns false if it exceeds the total capacity.</summary>
    public bool TryAdd(CachedPrediction prediction)
    {
        if (prediction.Bytes > maxBytes)
            return false;
        if (_entries.TryGetValue(prediction.Key, out var there))
            Remove(there);
        while (Bytes + prediction.Bytes > maxBytes)
        {
            Evictions++;
            Remove((_probation.Last ?? _protected.Last)!);
        }
        _entries[prediction.Key] = _probation.AddFirst(prediction);
        Bytes += prediction.Bytes;
        return true;
    }

    /// <summary>Removes a version's entries.</summary>
    public void Drop(ModelVersionId version)
    {
        foreach (var node in _entries.Values.Where(node => node.Value.Version == version).ToList())
            Remove(node);
    }

    public void Clear()
    {
        foreach (var node in _entries.Values.ToList())
            Remove(node);
    }

    private void Promote(LinkedListNode<CachedPrediction> node)
    {
        var prediction = node.Value;
        if (!prediction.IsProtected)
        {
            prediction.IsProtected = true;
            _protectedBytes += prediction.Bytes;
        }
        node.List!.Remove(node);
        _protected.AddFirst(node);
        while (_protectedBytes > _maxProtected && _protected.Last is { } oldest && oldest != node)
        {
            oldest.Value.IsProtected = false;
            _protectedBytes -= oldest.Value.Bytes;
            _protected.Remove(oldest);
            _probation.AddFirst(oldest);
        }
    }

    private void Remove(LinkedListNode<CachedPrediction> node)
    {
        var prediction = node.Value;
        _entries.Remove(prediction.Key);
        if (prediction.IsProtected)
            _protectedBytes -= prediction.Bytes;
        node.List!.Remove(node);
        Bytes -= prediction.Bytes;
        prediction.Memory.Release();
    }
}
