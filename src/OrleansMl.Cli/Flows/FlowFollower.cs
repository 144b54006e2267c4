using System.Text.Json;
using OrleansMl.Cli.Work;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cli.Flows;

/// <summary>Follows a flow run until it ends, printing one line per step.</summary>
internal static class FlowFollower
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Waits for a firing to start, then follows its run.</summary>
    /// <returns>0 if the run succeeded; 1 if it did not or the firing has no run.</returns>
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
            // A waiting firing is not listed while another one is being submitted.
            firing = flow.Firings.FirstOrDefault(other => other.Job == run)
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
        HashSet<string> reported = [];
        await foreach (var work in client.Work.WatchAsync(id, session.Stopping))
        {
            newest = work;
            if (session.Json)
                continue;
            foreach (var step in RunOf(work)?.Steps ?? [])
            {
                if (step.Phase >= FlowStepPhase.Succeeded && reported.Add(step.Name))
                    session.Line(FlowStepText.Describe(step));
            }
        }
        session.Result(newest!, () => session.Line(WorkText.Line(newest!)));
        return newest!.Phase is WorkPhase.Succeeded ? ExitCodes.Done : ExitCodes.Failed;
    }

    private static FlowRun? RunOf(WorkSnapshot work) =>
        (work.Result ?? work.Checkpoint) is { } json
            ? JsonSerializer.Deserialize<FlowRun>(json, ResponseJson.Options)
            : null;
}
