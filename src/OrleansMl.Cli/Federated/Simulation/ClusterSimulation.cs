using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Work;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>Submits a simulation as a task of the cluster, and prints its rounds. The simulation does not depend on this process.</summary>
internal sealed class ClusterSimulation(CliSession session)
{
    private readonly HashSet<string> _noted = new(StringComparer.Ordinal);

    public async Task<int> RunAsync(SimulationRequest request, bool detach)
    {
        var task = await session.Client.Federated.SimulateAsync(request, session.Stopping);
        var name = JsonSerializer
            .Deserialize<SimulationTask>(task.Spec.Document, ResponseJson.Options)!
            .Job;
        var job = await session.Client.Federated.GetAsync(name, session.Stopping);
        FlText.Notes(session, job with { Notes = null });
        if (task.Phase is WorkPhase.Succeeded)
            session.Note(
                $"warning: nothing was simulated, because task {task.Id} had already ended. These results are from its earlier run. To simulate again, change 'name' in the job's file."
            );
        else
            SimulationRun.WarnAboutJob(session, SimulationDocument.Parse(request.Simulation), job);

        var hint =
            $"watch it with 'oml task watch {task.Id}' or stop it with 'oml task cancel {task.Id}'";
        if (detach)
        {
            session.Result(task, () =>
                session.Line($"task {task.Id} simulates the devices of job {name}; {hint}")
            );
            return ExitCodes.Done;
        }

        if (!session.Json)
            session.Line($"task {task.Id} simulates the devices of job {name}");
        try
        {
            return await FollowAsync(task.Id, name);
        }
        catch (OperationCanceledException) when (session.Stopping.IsCancellationRequested)
        {
            session.Note($"the simulation continues; {hint}");
            return ExitCodes.Interrupted;
        }
    }

    private async Task<int> FollowAsync(string id, string job)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(session.Stopping);
        var rounds = FlFollower.FollowToEndAsync(session, job, eachChange: false, end.Token);
        WorkSnapshot? task = null;
        try
        {
            await foreach (var change in session.Client.Work.WatchAsync(id, session.Stopping))
            {
                task = change;
                PrintNotes(change);
            }
        }
        finally
        {
            // A job that the simulation only joined outlives a task that failed.
            if (task is not { Phase: WorkPhase.Succeeded })
                await end.CancelAsync();
            await ((Task)rounds).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (task is not { Phase: WorkPhase.Succeeded })
        {
            session.Note(
                task!.Error is { } error ? $"task {id} failed: {error}" : $"task {id} was cancelled"
            );
            return ExitCodes.Failed;
        }

        var code = await rounds;
        var result = ResultOf(task)!;
        session.Result(result.Statistics, () =>
            SimulationText.Show(session, result with { Notes = [], Version = null })
        );
        return code;
    }

    private static SimulationResult? ResultOf(WorkSnapshot task) =>
        (task.Result ?? task.Checkpoint) is { } json
            ? JsonSerializer.Deserialize<SimulationResult>(json, ResponseJson.Options)
            : null;

    private void PrintNotes(WorkSnapshot task)
    {
        foreach (var note in (ResultOf(task)?.Notes ?? []).Where(_noted.Add))
            session.Note($"note: {note}");
    }
}
