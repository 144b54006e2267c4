using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>Decides when a simulated device that obeys the pacing checks in again.</summary>
public sealed class SimulatedSleep(SimulationSpec spec, int device)
{
    private static readonly TimeSpan MinAbsence = TimeSpan.FromSeconds(1);

    private SplitMix64 _random = SplitMix64.For(
        spec.Seed,
        (RandomPurpose)SimulationDraw.Availability,
        device + 1
    );
    private int _round;
    private TimeSpan _absence;

    /// <summary>Returns the requested time, and that time again for as long as the device is then offline.</summary>
    public TimeSpan After(TimeSpan requested)
    {
        var sleep = requested;
        while (_random.NextDouble() >= spec.Availability)
            sleep += requested > MinAbsence ? requested : MinAbsence;
        return sleep;
    }

    /// <summary>Checks whether the device has already had a round's task. A device that dropped out gets it again until the round ends.</summary>
    public bool HadTask(int round) => round == _round;

    /// <summary>Returns the time until a device that got no retry delay with its task comes back. It doubles while the round lasts.</summary>
    public TimeSpan AfterTask(int round)
    {
        _absence = HadTask(round) ? 2 * _absence : MinAbsence;
        _round = round;
        return After(_absence);
    }
}
