using OrleansMl.Core.Inference;

namespace OrleansMl.Services.Serving;

/// <summary>Counts the versions that use shared weights, so that the memory budget is charged for them once. Not thread-safe.</summary>
internal sealed class SharedWeightCharges(double memoryFactor)
{
    private readonly Dictionary<long, int> _users = [];

    /// <summary>Adds a version, and returns the bytes to charge.</summary>
    public long Add(SharedWeights weights)
    {
        var users = _users.GetValueOrDefault(weights.Id) + 1;
        _users[weights.Id] = users;
        return users == 1 ? MemoryOf(weights.Bytes) : 0;
    }

    /// <summary>Removes a version, and returns the bytes to release.</summary>
    public long Remove(SharedWeights weights)
    {
        if (--_users[weights.Id] > 0)
            return 0;

        _users.Remove(weights.Id);
        return MemoryOf(weights.Bytes);
    }

    /// <summary>Returns one version's equal share of the charge.</summary>
    public long ShareOf(SharedWeights? weights) =>
        weights is null ? 0 : MemoryOf(weights.Bytes) / _users[weights.Id];

    public long MemoryOf(long fileBytes) => (long)(fileBytes * memoryFactor);
}
