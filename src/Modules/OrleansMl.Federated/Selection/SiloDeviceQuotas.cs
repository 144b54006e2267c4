namespace OrleansMl.Federated.Selection;

/// <summary>
/// Divides a round's device quota among silos. Half is distributed evenly at first, and the rest in blocks to silos
/// that used up their quota. After that, unused quota is moved between silos. A silo that learns of a move late admits
/// a few extra devices, which over-provisioning allows for. A device that several silos admitted holds one place.
/// </summary>
/// <param name="target">The total number of devices; at least 1.</param>
internal sealed class SiloDeviceQuotas(int target)
{
    private readonly Dictionary<string, (int Share, int Admitted)> _silos = [];
    private readonly Dictionary<string, int> _numbered = [];
    private readonly HashSet<long> _devices = [];
    private readonly SortedSet<string> _waiting = new(StringComparer.Ordinal);

    /// <summary>The number of devices that received the task, as reported by silos.</summary>
    public int Admitted => _silos.Values.Sum(silo => silo.Admitted) - Duplicates;

    private int Duplicates => _numbered.Values.Sum() - _devices.Count;

    private int Unallocated =>
        Math.Max(0, target + Duplicates - _silos.Values.Sum(silo => silo.Share));

    /// <summary>Returns a silo's total quota since the round opened, or 0 for an unknown silo.</summary>
    public int Of(string silo) => _silos.GetValueOrDefault(silo).Share;

    /// <summary>Assigns a new silo its initial quota.</summary>
    /// <param name="silos">The number of silos; at least 1.</param>
    /// <returns>True if the silo was new.</returns>
    public bool Join(string silo, int silos) => _silos.TryAdd(silo, (Block(target, 2 * silos), 0));

    /// <summary>Records a silo's report and increases its quota if needed.</summary>
    /// <param name="silo">The silo. It may be unknown, because a restarted directory rebuilds its state from reports.</param>
    /// <param name="admitted">The number of devices that the silo admitted since the round opened.</param>
    /// <param name="rejected">Whether the silo rejected a device for lack of quota.</param>
    /// <param name="silos">The number of silos; at least 1.</param>
    /// <param name="devices">The numbers of the admitted devices, if the silo reports them.</param>
    /// <returns>The silos whose quota changed.</returns>
    public IReadOnlyList<string> Report(
        string silo,
        int admitted,
        bool rejected,
        int silos,
        IReadOnlyCollection<long>? devices = null
    )
    {
        if (devices?.Count > _numbered.GetValueOrDefault(silo))
        {
            _numbered[silo] = devices.Count;
            _devices.UnionWith(devices);
        }

        List<string> changed = [.. Allocate(silo, admitted, rejected, silos)];
        if (rejected && changed.Count == 0)
            _waiting.Add(silo);

        // A silo reports a shortage only once, so it must be told when another silo's duplicates free a place.
        while (Unallocated > 0 && _waiting.Min is { } waiting)
        {
            _waiting.Remove(waiting);
            changed.AddRange(Allocate(waiting, 0, rejected: true, silos));
        }
        return changed;
    }

    private IReadOnlyList<string> Allocate(string silo, int admitted, bool rejected, int silos)
    {
        var (share, before) = _silos.GetValueOrDefault(silo);
        admitted = Math.Max(admitted, before);
        share = Math.Max(share, admitted);
        _silos[silo] = (share, admitted);
        if (admitted < share)
            return [];

        var block = Unallocated > 0 ? Block(Unallocated, 2 * silos) : 0;
        if (block > 0)
        {
            _silos[silo] = (share + block, admitted);
            return [silo];
        }

        if (!rejected)
            return [];
        var (other, idle) = _silos
            .Select(entry => (entry.Key, Idle: entry.Value.Share - entry.Value.Admitted))
            .OrderByDescending(entry => entry.Idle)
            .ThenBy(entry => entry.Key, StringComparer.Ordinal)
            .First();
        if (idle <= 0)
            return [];

        var moved = (idle + 1) / 2;
        _silos[other] = (_silos[other].Share - moved, _silos[other].Admitted);
        _silos[silo] = (share + moved, admitted);
        return [silo, other];
    }

    /// <summary>Returns the size of one block, rounded up and capped at the unallocated quota.</summary>
    private int Block(int devices, int parts) =>
        Math.Min(Unallocated, (devices + parts - 1) / parts);
}
