using System.Globalization;
using OrleansMl.Client.Federated;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>What became of the devices' work. Added to from several threads.</summary>
internal sealed class SimulationStatistics
{
    private readonly Lock _lock = new();

    /// <summary>Devices that took part at least once.</summary>
    public int Devices { get; private set; }

    /// <summary>Updates that count.</summary>
    public int Accepted { get; private set; }

    /// <summary>Those of attackers among them.</summary>
    public int AcceptedAttacks { get; private set; }

    /// <summary>Updates that were refused, by reason.</summary>
    public SortedDictionary<string, int> Refused { get; } = new(StringComparer.Ordinal);

    /// <summary>Those of attackers among them.</summary>
    public int RefusedAttacks { get; private set; }

    /// <summary>Tasks that a device never answered.</summary>
    public int DroppedOut { get; private set; }

    /// <summary>How far a backdoor was open at last; null: there is none.</summary>
    public OpenBackdoor? Backdoor { get; private set; }

    /// <summary>Notes how far a round's weights open to a backdoor.</summary>
    public void Probe(int round, double open)
    {
        lock (_lock)
        {
            if (Backdoor is not { } known || known.Round <= round)
                Backdoor = new OpenBackdoor(round, open);
        }
    }

    /// <summary>Notes an update's end.</summary>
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

    /// <summary>Notes a device that went away.</summary>
    public void DropOut()
    {
        lock (_lock)
            DroppedOut++;
    }

    /// <summary>As text.</summary>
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

    /// <summary>How far a backdoor was open.</summary>
    /// <param name="Round">The last one that a device began.</param>
    /// <param name="Share">Of the examples with the trigger, those that the round's first weights take for the attackers' class; 0 to 1.</param>
    internal sealed record OpenBackdoor(int Round, double Share);
}
