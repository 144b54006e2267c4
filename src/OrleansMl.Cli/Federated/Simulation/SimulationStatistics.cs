using System.Globalization;
using OrleansMl.Client.Federated;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>Thread-safe counters of the simulated devices' outcomes.</summary>
internal sealed class SimulationStatistics
{
    private readonly Lock _lock = new();

    /// <summary>Devices that took part at least once.</summary>
    public int Devices { get; private set; }

    /// <summary>The number of accepted updates.</summary>
    public int Accepted { get; private set; }

    /// <summary>The number of accepted updates from attackers.</summary>
    public int AcceptedAttacks { get; private set; }

    /// <summary>The number of rejected updates, by reason.</summary>
    public SortedDictionary<string, int> Refused { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of rejected updates from attackers.</summary>
    public int RefusedAttacks { get; private set; }

    /// <summary>The number of tasks that devices abandoned.</summary>
    public int DroppedOut { get; private set; }

    /// <summary>The latest backdoor measurement, or null if there is no backdoor.</summary>
    public BackdoorMeasurement? Backdoor { get; private set; }

    /// <summary>Records the backdoor's success rate for a round.</summary>
    public void Probe(int round, double open)
    {
        lock (_lock)
        {
            if (Backdoor is not { } known || known.Round <= round)
                Backdoor = new BackdoorMeasurement(round, open);
        }
    }

    /// <summary>Records an update's outcome.</summary>
    public void Add(RoundOutcome outcome, bool attacker, bool isFirst)
    {
        lock (_lock)
        {
            if (isFirst)
                Devices++;
            if (outcome.Accepted)
            {
                Accepted++;
                AcceptedAttacks += attacker ? 1 : 0;
            }
            else if (outcome.Refusal is { } reason)
            {
                Refused[reason] = Refused.GetValueOrDefault(reason) + 1;
                RefusedAttacks += attacker ? 1 : 0;
            }
        }
    }

    public void DropOut()
    {
        lock (_lock)
            DroppedOut++;
    }

    public void Show(CliSession session)
    {
        lock (_lock)
        {
            session.Line(
                $"{TextFormat.Count(Devices)} devices participated: {TextFormat.Count(Accepted)} updates accepted, {TextFormat.Count(Refused.Values.Sum())} rejected{Reasons()}, {TextFormat.Count(DroppedOut)} never sent (dropouts)"
            );
            if (AcceptedAttacks + RefusedAttacks > 0)
                session.Line(
                    $"updates from attackers: {TextFormat.Count(AcceptedAttacks)} accepted, {TextFormat.Count(RefusedAttacks)} rejected"
                );
            if (Backdoor is { } backdoor)
                session.Line(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"backdoor success rate at the start of round {backdoor.Round}: {100 * backdoor.Share:0} % of the examples with the trigger are classified as the attackers' target class"
                    )
                );
        }
    }

    private string Reasons() =>
        Refused.Count == 0
            ? ""
            : $" ({string.Join(", ", Refused.Select(r => $"{r.Key} {r.Value}"))})";

    /// <summary>A measurement of a backdoor's success rate.</summary>
    /// <param name="Round">The last round that a device began.</param>
    /// <param name="Share">The fraction (0 to 1) of triggered examples that the round's initial weights assign to the attackers' class.</param>
    internal sealed record BackdoorMeasurement(int Round, double Share);
}
