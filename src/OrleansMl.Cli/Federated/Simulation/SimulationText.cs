using System.Globalization;
using OrleansMl.Cli.Federated.Simulation;
using OrleansMl.Cli.Work;
using OrleansMl.Federated.Core.Simulation;

[assembly: ResultText<SimulationText, SimulationResult>(
    SimulationTask.Kind,
    ShowsCheckpoint = true
)]

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>Prints a simulation's results.</summary>
internal sealed class SimulationText : IResultText<SimulationResult>
{
    public static void Show(CliSession session, SimulationResult result)
    {
        if (result.Version is { } version)
            session.Line($"job {result.Job} registered model {version}");
        Show(session, result.Statistics);
        if (!result.Slots.IsEmpty)
            session.Line(
                $"device tasks by slot: {string.Join(", ", result.Slots.Select(slot => $"{slot.Key} {TextFormat.Count(slot.Value)}"))}"
            );
        foreach (var note in result.Notes)
            session.Line($"note: {note}");
    }

    public static void Show(CliSession session, SimulationStatistics statistics)
    {
        var rejections = statistics.Refused;
        var reasons = rejections.IsEmpty
            ? ""
            : $" ({string.Join(", ", rejections.Select(reason => $"{reason.Key} {reason.Value}"))})";
        session.Line(
            $"{TextFormat.Count(statistics.Devices)} devices participated: {TextFormat.Count(statistics.Accepted)} updates accepted, {TextFormat.Count(rejections.Values.Sum())} rejected{reasons}, {TextFormat.Count(statistics.DroppedOut)} never sent (dropouts)"
        );
        if (statistics.AcceptedAttacks + statistics.RefusedAttacks > 0)
            session.Line(
                $"updates from attackers: {TextFormat.Count(statistics.AcceptedAttacks)} accepted, {TextFormat.Count(statistics.RefusedAttacks)} rejected"
            );
        if (statistics.Backdoor is { } backdoor)
            session.Line(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"backdoor success rate at the start of round {backdoor.Round}: {100 * backdoor.Share:0} % of the examples with the trigger are classified as the attackers' target class"
                )
            );
    }
}
