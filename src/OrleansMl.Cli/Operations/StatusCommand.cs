using System.CommandLine;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Operations;

internal static class StatusCommand
{
    public static Command Build()
    {
        var command = new Command("status", "Show silos, compute slots, the queue and totals.");
        command.Examples("oml status", "oml status --json | jq .silos[].name");
        return command.Runs(RunAsync);
    }

    private static async Task<int> RunAsync(CliSession session)
    {
        var status = await session.Client.StatusAsync(session.Stopping);
        session.Result(status, () =>
        {
            session.Line($"cluster {status.ClusterId}, version {status.Version}");
            if (status.Upgrading)
                session.Line(
                    "An upgrade is in progress. Silos of the previous release can still run, rejoin the cluster and read the stored data. When you no longer need to roll back, run: oml upgrade finish"
                );
            session.Table(
                status.Silos,
                ("silo", s => s.Name),
                ("status", s => s.Status),
                ("release", s => s.Version ?? ""),
                ("roles", s => string.Join(',', s.Roles)),
                ("accelerators", s => string.Join(',', s.Accelerators)),
                ("memory", s => ByteSize.Format(s.MemoryBytes)),
                ("gateway", s => s.GatewayUrl ?? "")
            );
            foreach (var link in status.BrokenLinks)
                session.Line(link.Description);
            if (status.Rollback is { } rollback)
                session.Line(
                    $"{rollback.Description} Repeat that period's revocations and erasures. Private federated jobs stay paused until you resume them."
                );
            if (status.Pool.Slots.Count > 0)
                session.Table(
                    status.Pool.Slots,
                    ("slot", s => s.Slot),
                    ("accelerator", s => s.Accelerator),
                    ("run", s => s.Run?.Value
                        ?? s.Work
                        ?? (
                            s.Attempt > 0 ? "in use"
                            : s.Draining ? "draining"
                            : s.Problem is not null ? "unavailable"
                            : "idle"
                        )),
                    ("attempt", s => s.Attempt > 0 ? $"{s.Attempt}" : "")
                );
            foreach (var line in DescribeProblems(status.Pool.Slots))
                session.Line(line);
            var runs = string.Join(", ", status.Runs.Select(r => $"{r.Value} {r.Key}"));
            session.Line(
                $"queue {status.Pool.Queue.Count} of {status.Pool.QueueLimit}; runs: {(runs.Length == 0 ? "none" : runs)}; {Plurals.Count(status.Datasets, "dataset")}, {Plurals.Count(status.Models, "model")}, {Plurals.Count(status.ModelVersions, "version")}"
            );
        });
        return ExitCodes.Done;
    }

    /// <summary>Returns a line for each unavailable slot, or one for its silo if all of that silo's slots have the same problem.</summary>
    private static IEnumerable<string> DescribeProblems(IEnumerable<SlotSnapshot> slots)
    {
        foreach (var silo in slots.GroupBy(slot => slot.Slot.Split('/')[0]))
        {
            if (silo.Select(slot => slot.Problem).Distinct().ToList() is [{ } shared])
            {
                yield return $"{silo.Key} is not accepting training runs at present: {shared}";
                continue;
            }
            foreach (var slot in silo.Where(slot => slot.Problem is not null))
                yield return $"slot {slot.Slot} is unavailable: {slot.Problem}";
        }
    }
}
