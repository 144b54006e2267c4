namespace OrleansMl.Federated.Core.Selection;

/// <summary>
/// Tracks the devices that have trained in the current pass over a fleet, so that the others are invited first. A round's devices are the
/// first to learn that it has ended, and would otherwise fill the next one too. Sets are packed by <see cref="DeviceNumbers"/>.
/// </summary>
public static class DeviceTurns
{
    /// <summary>The set is stored with every round, and sent to every silo.</summary>
    private const int MaxDevices = 20_000;

    /// <summary>Adds a round's contributors, or begins a new pass because the devices that are still due have run out or stay away.</summary>
    public static ReadOnlyMemory<byte> Add(
        ReadOnlyMemory<byte> pass,
        ReadOnlyMemory<byte> contributors,
        long population
    )
    {
        var earlier = DeviceNumbers.Unpack(pass.Span);
        var latest = DeviceNumbers.Unpack(contributors.Span);
        long[] all = [.. earlier.Union(latest).Order()];
        var newcomers = all.Length - earlier.Length;
        return 2 * newcomers <= latest.Length || all.Length >= Math.Min(population, MaxDevices)
            ? default
            : DeviceNumbers.Pack(all);
    }
}
