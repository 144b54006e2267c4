using System.Collections.Immutable;
using OrleansMl.Core.Training.Jobs.Simulation;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>Counts of the simulated devices' outcomes.</summary>
public sealed record SimulationStatistics
{
    /// <summary>Devices that took part at least once.</summary>
    public int Devices { get; init; }

    /// <summary>The number of accepted updates.</summary>
    public int Accepted { get; init; }

    /// <summary>The number of accepted updates from attackers.</summary>
    public int AcceptedAttacks { get; init; }

    /// <summary>The number of rejected updates, by reason.</summary>
    public ImmutableSortedDictionary<string, int> Refused { get; init; } =
        ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal);

    /// <summary>The number of rejected updates from attackers.</summary>
    public int RefusedAttacks { get; init; }

    /// <summary>The number of tasks that devices abandoned.</summary>
    public int DroppedOut { get; init; }

    /// <summary>The latest backdoor measurement, or null if there is no backdoor.</summary>
    public BackdoorMeasurement? Backdoor { get; init; }

    /// <summary>Returns the counts after one more task.</summary>
    /// <param name="isFirst">Whether the device has not completed a task before.</param>
    public SimulationStatistics Add(DeviceOutcome outcome, int round, bool isAttacker, bool isFirst)
    {
        if (outcome.DroppedOut)
            return this with { DroppedOut = DroppedOut + 1 };

        var attacks = isAttacker ? 1 : 0;
        var counted = this with
        {
            Devices = Devices + (isFirst ? 1 : 0),
            Backdoor =
                outcome.Backdoor is { } rate && !(Backdoor?.Round > round)
                    ? new BackdoorMeasurement(round, rate)
                    : Backdoor,
        };
        return outcome switch
        {
            { Accepted: true } => counted with
            {
                Accepted = Accepted + 1,
                AcceptedAttacks = AcceptedAttacks + attacks,
            },
            { Refusal: { } reason } => counted with
            {
                Refused = Refused.SetItem(reason, Refused.GetValueOrDefault(reason) + 1),
                RefusedAttacks = RefusedAttacks + attacks,
            },
            _ => counted,
        };
    }
}
