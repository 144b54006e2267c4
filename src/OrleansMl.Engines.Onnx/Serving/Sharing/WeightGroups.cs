using OrleansMl.Core.Inference;

namespace OrleansMl.Engines.Onnx.Serving.Sharing;

/// <summary>The shared weights of an engine's sessions. Thread-safe.</summary>
internal sealed class WeightGroups
{
    // A model with less in common starts a group, so that a base is shared even if a fine-tuned copy of it was loaded first.
    private const double MinOverlap = 0.75;

    private readonly Lock _lock = new();
    private readonly List<WeightGroup> _groups = [];
    private long _lastId;

    /// <summary>Joins the group that has most of a model's tensors, or starts one. Returns null if there are no tensors.</summary>
    public WeightGroupLease? Join(ModelPartFiles files, IReadOnlyList<ShareableTensor> tensors)
    {
        if (tensors.Count == 0)
            return null;

        var parts = tensors.Select(tensor => tensor.Part).DistinctBy(part => part.Id).ToList();
        lock (_lock)
        {
            // ONNX Runtime identifies prepacked weights by a hash that is not cryptographic, so scopes must not share a container.
            var group = _groups.Where(each => each.Scope == files.Scope).MaxBy(OverlapWith);
            if (group is null || OverlapWith(group) < MinOverlap * parts.Sum(part => part.Bytes))
            {
                group = new WeightGroup(++_lastId, files, parts);
                _groups.Add(group);
            }

            group.Users++;
            return new(this, group, [.. tensors.Where(tensor => group.Contains(tensor.Part))]);
        }

        long OverlapWith(WeightGroup group) => parts.Where(group.Contains).Sum(part => part.Bytes);
    }

    public void Leave(WeightGroup group)
    {
        lock (_lock)
        {
            if (--group.Users > 0)
                return;
            _groups.Remove(group);
        }

        group.Dispose();
    }
}
