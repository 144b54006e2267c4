using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>The seeded choices among a simulation's devices, which are the same wherever it runs.</summary>
public static class SimulationOrder
{
    /// <summary>Returns the devices that attack.</summary>
    public static IReadOnlySet<int> Attackers(this SimulationSpec spec) =>
        spec.Attack.Kind == AttackKind.None
            ? []
            : Shuffle(spec, SimulationDraw.Attackers, 0)
                .Take((int)(spec.Devices * spec.Attack.Share))
                .ToHashSet();

    /// <summary>Returns an endless sequence of passes. Each lists the devices that are online, in the order in which they check in.</summary>
    public static IEnumerable<int[]> Passes(this SimulationSpec spec)
    {
        var random = SplitMix64.For(spec.Seed, (RandomPurpose)SimulationDraw.Availability, 0);
        for (var pass = 0; ; pass++)
            yield return Array.FindAll(Shuffle(spec, SimulationDraw.Visits, pass), _ =>
                random.NextDouble() < spec.Availability
            );
    }

    /// <summary>Returns whether a device abandons its task in a round.</summary>
    public static bool DropsOut(this SimulationSpec spec, int device, int round) =>
        SplitMix64
            .For(
                spec.Seed,
                (RandomPurpose)SimulationDraw.DropOut,
                ((long)device << 32) | (uint)round
            )
            .NextDouble() < spec.DropOut;

    private static int[] Shuffle(SimulationSpec spec, SimulationDraw purpose, int pass)
    {
        var random = SplitMix64.For(spec.Seed, (RandomPurpose)purpose, pass);
        int[] order = [.. Enumerable.Range(0, spec.Devices)];
        for (var i = order.Length - 1; i > 0; i--)
        {
            var other = (int)random.NextBelow(i + 1);
            (order[i], order[other]) = (order[other], order[i]);
        }
        return order;
    }
}
