using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Federated.Selection;
using OrleansMl.Services.Work;
using Context = OrleansMl.Services.Work.WorkContext<
    OrleansMl.Federated.Core.Simulation.SimulationTask,
    OrleansMl.Federated.Core.Simulation.SimulationResult
>;

namespace OrleansMl.Federated.Simulation;

/// <summary>
/// Simulates a federated job's devices. It runs on a gateway silo, where it checks them in, and child tasks train them on compute slots.
/// It takes slots only once the job is prepared, because the preparation needs one itself.
/// </summary>
internal sealed class SimulationWork(
    IGrainFactory grains,
    IDeviceRegistry registry,
    DeviceTokens tokens,
    DeviceSelector selector,
    IStepCounts counts,
    SimulationAccelerator accelerator,
    TimeProvider time,
    ILogger<SimulationWork> logger
) : IWork<SimulationTask, SimulationResult>
{
    // The update that ends the job is acknowledged after the job's end.
    private static readonly TimeSpan FinalResponseTimeout = TimeSpan.FromSeconds(5);

    public static WorkTraits Traits =>
        new()
        {
            Title = "Simulate devices with",
            ReadOutcome = WorkOutcome.From<SimulationResult>(result => new(Warnings: result.Notes)),
        };

    public async Task<SimulationResult> RunAsync(Context work, CancellationToken stop)
    {
        var spec = SimulationDocument.Parse(work.Document.Simulation);
        var own = grains.GetGrain<IWorkGrain>(work.Id);
        var job = grains.GetGrain<IFederatedJobGrain>(work.Document.Job);
        try
        {
            var task = (await GrainRetry.CallAsync(() => own.GetAsync(stop), time, stop))!;
            if (spec.Running is null)
                await ResumeJobAsync(job, task, stop);
            return await SimulateAsync(work, spec, task.Spec, stop);
        }
        catch (Exception error) when (spec.Running is null)
        {
            // A job that the simulation submitted must not wait for devices that never come.
            if (WorkError.IsFinal(error) || await AwaitedWork.IsCancelledAsync(own, time))
                await GrainRetry.CallAsync(
                    () => job.CancelAsync(CancellationToken.None),
                    time,
                    CancellationToken.None
                );
            throw;
        }
    }

    private static SimulationResult ResultOf(
        FederatedJobSnapshot job,
        SimulationProgress progress
    ) =>
        job.Phase is FederatedJobPhase.Succeeded
            ? progress.Current with
            {
                Version = job.Version,
            }
            : throw new InvalidInputException(
                $"Federated job '{job.Spec.Name}' {(job.Phase is FederatedJobPhase.Failed ? $"failed: {job.Error}" : "was cancelled.")}"
            );

    /// <summary>Resumes the job with a resumed task. After a lost attempt, a job that has ended was not ended by this task.</summary>
    private Task ResumeJobAsync(
        IFederatedJobGrain job,
        WorkSnapshot task,
        CancellationToken stop
    ) =>
        task.Attempts is [.., { Outcome: not AttemptOutcome.LeaseLost }, _]
            ? GrainRetry.CallAsync(
                async () =>
                    await job.GetAsync(stop) is { Phase: > FederatedJobPhase.Succeeded }
                        ? await job.ResumeAsync(stop)
                        : null,
                time,
                stop
            )
            : Task.CompletedTask;

    private async Task<SimulationResult> SimulateAsync(
        Context work,
        SimulationSpec spec,
        WorkSpec request,
        CancellationToken stop
    )
    {
        var document = work.Document;
        using var progress = new SimulationProgress(work, spec);
        var queue = new SlotQueue(time);
        var job = await FollowAsync(work, queue, FederatedJobPhase.Preparing, stop);
        if (job.Phase >= FederatedJobPhase.Succeeded)
        {
            progress.Note(
                work.Checkpoint?.Position is { } position
                    ? $"The job ended while the simulation was interrupted. The counts end before round {position.Round}."
                    : $"Nothing was simulated, because job '{document.Job}' had already ended. To simulate again, change 'name' in the job's file."
            );
            return ResultOf(job, progress);
        }

        SimulationRules.Check(spec, job);
        if (SimulationRules.DescribePace(spec, job.Spec) is { } pace)
            progress.Note(pace);

        // During the preparation, so that the first round can sample the devices.
        var devices = await SimulatedFleet.RegisterAsync(
            registry,
            document,
            document.Fleet ?? work.Id,
            spec.Devices,
            stop
        );
        var fleet = new SimulatedFleet(document.Job, devices, tokens, time);
        job = await FollowAsync(work, queue, FederatedJobPhase.Running, stop);
        if (job.Phase >= FederatedJobPhase.Succeeded)
            return ResultOf(job, progress);

        var compute = spec.Compute ?? new SimulationCompute();
        var slots = new SlotTasks(
            NameSlots(work.Id, Math.Min(compute.Slots, spec.Devices), job.Spec.Cohort),
            CreateSlotSpec(
                work,
                spec,
                request,
                fleet,
                await accelerator.ChooseAsync(compute.Accelerator, job.Graph, stop)
            ),
            queue,
            note => progress.PublishAsync(note, stop),
            grains,
            time
        );

        var result = ResultOf(
            await RunRoundsAsync(work, fleet, queue, slots, progress, stop),
            progress
        );
        await progress.DeleteStatesAsync(stop);
        return result;
    }

    /// <summary>Runs devices until the job has ended, and returns the job.</summary>
    private async Task<FederatedJobSnapshot> RunRoundsAsync(
        Context work,
        SimulatedFleet fleet,
        SlotQueue queue,
        SlotTasks slots,
        SimulationProgress progress,
        CancellationToken stop
    )
    {
        var spec = SimulationDocument.Parse(work.Document.Simulation);
        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var runs = new DeviceRuns(fleet, queue, progress, grains, logger, abandon.Token);
        var following = FollowAsync(work, queue, FederatedJobPhase.Succeeded, end.Token);
        Task[] branches =
        [
            following,
            slots.KeepAsync(end.Token),
            runs.WatchAsync(end.Token),
            spec.Pacing is SimulationPacing.Obey
                ? new PacedCheckIns(spec, fleet, runs, selector, counts, time).RunAsync(
                    work.Document.Job,
                    queue,
                    progress,
                    end.Token
                )
                : new SimulatedCheckIns(spec, fleet, runs, selector, counts).RunAsync(
                    work.Document.Job,
                    work.Checkpoint?.Position,
                    queue,
                    progress,
                    end.Token
                ),
        ];

        // The other branches end first only if they fail.
        var first = await Task.WhenAny(branches);
        await end.CancelAsync();
        await AwaitedWork.JoinAsync(branches);
        abandon.CancelAfter(
            following.IsCompletedSuccessfully ? FinalResponseTimeout : TimeSpan.Zero
        );
        await runs.JoinAsync();
        if (await AwaitedWork.IsCancelledAsync(grains.GetGrain<IWorkGrain>(work.Id), time))
            await slots.CancelAllAsync();
        else
            await slots.CancelQueuedAsync();
        await first;
        return await following;
    }

    /// <summary>Returns the IDs of the slots' tasks. A round cannot use more slots than it has devices.</summary>
    private static string[] NameSlots(string task, int slots, CohortSpec cohort) =>
        [
            .. Enumerable
                .Range(
                    1,
                    cohort.Selection is CohortSelection.Poisson
                        ? slots
                        : Math.Min(slots, cohort.Size)
                )
                .Select(slot => $"{task}.{slot}"),
        ];

    private static WorkSpec CreateSlotSpec(
        Context work,
        SimulationSpec spec,
        WorkSpec request,
        SimulatedFleet fleet,
        string slotKind
    )
    {
        // An attacker may be quarantined, and could then download nothing.
        var downloader = fleet[
            Enumerable.Range(0, spec.Devices).Except(spec.Attackers()).FirstOrDefault()
        ];
        return new WorkSpec
        {
            Kind = SimulationSlotTask.Kind,
            Document = JsonSerializer.Serialize(
                new SimulationSlotTask(
                    work.Id,
                    work.Document,
                    downloader.Number,
                    downloader.LabelSet
                ),
                ContractsJson.Options
            ),
            Needs = new WorkNeeds { Accelerator = slotKind },
            Priority = request.Priority,
            SubmittedBy = request.SubmittedBy,
        };
    }

    /// <summary>Reports the job's rounds as the task's progress, until the job reaches a phase.</summary>
    private async Task<FederatedJobSnapshot> FollowAsync(
        Context work,
        SlotQueue slots,
        FederatedJobPhase phase,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IFederatedJobGrain>(work.Document.Job);
        FederatedJobSnapshot? job = null;
        while (job is null || job.Phase < phase)
        {
            job = await GrainRetry.CallAsync(
                () =>
                    job is null
                        ? grain.GetAsync(cancellationToken)
                        : grain.WaitAsync(job.Revision, cancellationToken),
                time,
                cancellationToken
            ) ?? throw new NotFoundException($"Federated job '{work.Document.Job}' was not found.");
            slots.SetPreparing(job.Phase is FederatedJobPhase.Preparing);
            await work.ReportAsync(
                new WorkProgress
                {
                    Done = job.SucceededRounds ?? 0,
                    Total = job.Spec.Stop.Rounds,
                    Unit = "rounds",
                    Counts = new Dictionary<string, long>(StringComparer.Ordinal)
                    {
                        ["slots"] = slots.Count,
                    },
                }
            );
        }
        return job;
    }
}
