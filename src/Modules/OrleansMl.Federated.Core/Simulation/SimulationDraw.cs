using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>A simulation's random streams, distinct from training's <see cref="RandomPurpose"/> values.</summary>
public enum SimulationDraw
{
    /// <summary>The check-in order.</summary>
    Visits = 1_001,

    /// <summary>Whether a device is online.</summary>
    Availability = 1_002,

    /// <summary>Whether a device abandons its task.</summary>
    DropOut = 1_003,

    /// <summary>The choice of attackers.</summary>
    Attackers = 1_004,

    /// <summary>The colluding attackers' shared direction.</summary>
    Direction = 1_005,
}
