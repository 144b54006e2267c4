using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Comparisons;

/// <summary>Runs the tasks that decide on a run's version, in the name of the run's submitter. All callers share them.</summary>
internal sealed class RunTasks(
    IGrainFactory grains,
    IProjects projects,
    TrainingRunSnapshot run,
    TimeProvider time
)
{
    private const int HashDigits = 24;

    // Well below a client's timeout for one attempt.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(4);

    /// <summary>Returns an ended task's result, or throws its error.</summary>
    public static T ResultOf<T>(WorkSnapshot task) =>
        task is { Phase: WorkPhase.Succeeded, Result: { } result }
            ? JsonSerializer.Deserialize<T>(result, ContractsJson.Options)!
            : throw WorkError.Of(task);

    /// <summary>Submits or resumes the task that a kind and a key identify, and waits briefly for its end.</summary>
    public async Task<WorkSnapshot> AdvanceAsync(
        string kind,
        string key,
        object document,
        CancellationToken cancellationToken
    )
    {
        var hash = Derivations.HashOf($"{run.Id}", $"{run.Version}", key);
        var grain = grains.GetGrain<IWorkGrain>(
            projects.Qualify(projects.OwnerOf(run.Spec.Model), $"{kind}-{hash[..HashDigits]}")
        );
        var spec = new WorkSpec
        {
            Kind = kind,
            Document = JsonSerializer.Serialize(document, ContractsJson.Options),
            SubmittedBy = run.Spec.SubmittedBy,
        };
        return await WaitAsync(
            grain,
            await StartAsync(grain, spec, cancellationToken),
            cancellationToken
        );
    }

    /// <summary>Waits briefly for the end of the <c>promote</c> task that moved an alias; null if something else did.</summary>
    public async Task<WorkSnapshot?> FindMoverAsync(
        AliasChange move,
        CancellationToken cancellationToken
    )
    {
        if (move.By.Split('/') is not ["work", var id])
            return null;

        var grain = grains.GetGrain<IWorkGrain>(id);
        return await grain.GetAsync(cancellationToken) is { Spec.Kind: PromoteWork.Kind } task
            ? await WaitAsync(grain, task, cancellationToken)
            : null;
    }

    private async Task<WorkSnapshot> WaitAsync(
        IWorkGrain grain,
        WorkSnapshot task,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        while (
            task.EndedAt is null
            && MaxWait - time.GetElapsedTime(started) is { Ticks: > 0 } remaining
        )
        {
            var change = grain.WaitAsync(task.Revision, cancellationToken);
            change.Ignore();
            if (
                !await TimedWait.ForAsync(change, remaining, time, cancellationToken)
                || await change is not { } changed
            )
                break;
            task = changed;
        }

        return task;
    }

    // Another attempt would fail in the same way.
    private static bool HasInvalidInput(WorkSnapshot task) =>
        task.Phase is WorkPhase.Failed && WorkError.Of(task) is InvalidInputException;

    private static async Task<WorkSnapshot> StartAsync(
        IWorkGrain grain,
        WorkSpec spec,
        CancellationToken cancellationToken
    )
    {
        var task = await grain.GetAsync(cancellationToken);
        try
        {
            if (task is null)
                return await grain.SubmitAsync(spec, cancellationToken);

            return task.Phase is WorkPhase.Failed or WorkPhase.Cancelled && !HasInvalidInput(task)
                ? await grain.ResumeAsync(cancellationToken)
                : task;
        }
        catch (ConflictException)
        {
            // Another caller was first.
            if (
                await grain.GetAsync(cancellationToken) is { } started
                && started.Revision != task?.Revision
            )
                return started;
            throw;
        }
    }
}
