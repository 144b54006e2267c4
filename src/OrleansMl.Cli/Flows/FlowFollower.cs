using System.Text.Json;
using OrleansMl.Cli.Work;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cli.Flows;

/// <summary>Watches a flow's run to its end, a line for each step.</summary>
internal static class FlowFollower
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Waits for a firing's turn, and watches its run.</summary>
    /// <returns>0 when it succeeded; 1 when it did not, or has no run.</returns>
    public static async Task<int> FollowAsync(
        CliSession session,
        OrleansMlClient client,
        string name,
        ScheduleFiring firing
    )
    {
        if (firing.Outcome is FiringOutcome.Waiting && !session.Json)
            session.Line("waiting for the previous run to finish");
        while (firing.Outcome is FiringOutcome.Waiting or FiringOutcome.Starting)
        {
            await Task.Delay(Pause, session.Environment.TimeProvider, session.Stopping);
            var flow = await client.Flows.GetAsync(name, session.Stopping);
            var run = firing.Job;
            // Beside a firing that is just being submitted, one that waits is not shown.
            firing =
                flow.Firings.FirstOrDefault(other => other.Job == run)
                ?? (
                    flow.Pending is null
                        ? throw new NotFoundException(
                            $"Run {run} is no longer in the history of flow '{name}'."
                        )
                        : firing
                );
        }
        if (firing.Outcome is FiringOutcome.Started)
            return await FollowAsync(session, client, firing.Job!);
        session.Result(firing, FlowText.Firing(firing));
        return ExitCodes.Failed;
    }

    /// <returns>0 when it succeeded, else 1.</returns>
    public static async Task<int> FollowAsync(CliSession session, OrleansMlClient client, string id)
    {
        WorkSnapshot? newest = null;
        HashSet<string> told = [];
        await foreach (var work in client.Work.WatchAsync(id, session.Stopping))
        {
            newest = work;
            if (session.Json)
                continue;
            foreach (var step in RunOf(work)?.Steps ?? [])
            {
                if (step.Phase >= FlowStepPhase.Succeeded && told.Add(step.Name))
                    session.Line(FlowStepText.Describe(step));
            }
        }
        session.Result(newest!, () => session.Line(WorkText.Line(newest!)));
        return newest!.Phase is WorkPhase.Succeeded ? ExitCodes.Done : ExitCodes.Failed;
    }

    private static FlowRun? RunOf(WorkSnapshot work) =>
        (work.Result ?? work.Checkpoint) is { } json
            ? JsonSerializer.Deserialize<FlowRun>(json, ContractsJson.Options)
            : null;
}
