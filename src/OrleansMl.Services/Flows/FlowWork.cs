using System.Text.Json;
using System.Threading.Channels;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Flows;

/// <summary>
/// Executes a run of a flow. Each step first looks for a cached result, and otherwise runs as a task whose id is derived from the run
/// and the step, so a resumed run finds the tasks that were already started. Progress is checkpointed periodically rather than after
/// every step, because looking up a finished step again is cheap.
/// </summary>
public sealed class FlowWork(
    IGrainFactory grains,
    FlowSteps steps,
    StepDocuments documents,
    TimeProvider time
) : IWork<FlowRunDocument, FlowRun>
{
    /// <summary>The checkpoint interval grows by one period per this many steps, since larger runs cost more to checkpoint.</summary>
    private const int StepsPerPeriod = 250;

    private static readonly TimeSpan CheckpointPeriod = TimeSpan.FromMilliseconds(250);

    public static WorkTraits Traits =>
        new()
        {
            SubjectPage = "flows/{subject}?run={task}",
            DeletedWith = DeletionKinds.Flow,
            RejectedStatus = ("step rejected", IsError: false),
            ReadOutcome = WorkOutcome.From<FlowRun>(run =>
                new(
                    Rejection: run.Steps.Where(step => step.Phase is FlowStepPhase.Refused)
                        .Select(step => $"step '{step.Name}': {step.Reason}")
                        .FirstOrDefault()
                )
            ),
        };

    /// <inheritdoc/>
    public async Task<FlowRun> RunAsync(
        WorkContext<FlowRunDocument, FlowRun> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        if (!FlowDocument.TryParse(work.Document.Text, out var plan, out var errors))
            throw DocumentError.ToException("flow", errors);

        var previous = work.Checkpoint ?? await LoadReusedStepsAsync(work.Document, plan, stop);
        var scheduler = new FlowRunScheduler(work.Document, work.Id, plan, previous, time);
        // Shared by all steps; each step sets its own id and document.
        var baseCall = new StepCall(work.Id, "", $"flow/{work.Document.Flow}")
        {
            Run = work.Id,
            IsManual = work.Document.Cause == FlowRunDocument.ManualCause,
            IsFirst = work.Attempt == 1,
            FlowHasPromotionStep = PromotionGatedModels.HasPromotionStep(plan),
        };

        using var stepCancellation = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var concurrency = new SemaphoreSlim(plan.Document.Parallel);
        var updates = Channel.CreateUnbounded<FlowStep>();
        List<Task> branches = [];
        var running = 0;
        var checkpointedAt = time.GetTimestamp();
        try
        {
            while (true)
            {
                foreach (var due in scheduler.Next())
                {
                    running++;
                    scheduler.Start(CreateRunningStep(work.Id, due, due.Tries));
                    var branch = Task.Run(
                        async () =>
                        {
                            try
                            {
                                updates.Writer.TryWrite(
                                    await RunStepAsync(
                                        baseCall,
                                        due,
                                        token =>
                                            documents.WriteAsync(work.Document, plan, due, token),
                                        concurrency,
                                        updates.Writer,
                                        stepCancellation.Token
                                    )
                                );
                            }
                            catch (Exception error)
                            {
                                // A transient cluster failure: fail this attempt, and the next one resumes the run.
                                updates.Writer.TryComplete(error);
                            }
                        },
                        CancellationToken.None
                    );
                    branches.Add(branch);
                }

                if (running == 0)
                    break;

                var nextUpdate = updates.Reader.WaitToReadAsync(stop).AsTask();
                var period = CheckpointPeriod * (1 + (scheduler.Size / StepsPerPeriod));
                var remaining = period - time.GetElapsedTime(checkpointedAt);
                if (
                    remaining <= TimeSpan.Zero
                    || !await TimedWait.ForAsync(nextUpdate, remaining, time, stop)
                )
                {
                    await work.ReportAsync(GetProgress(scheduler), scheduler.Run);
                    checkpointedAt = time.GetTimestamp();
                }

                await nextUpdate;
                running -= ApplyUpdates(updates.Reader, scheduler);
                stop.ThrowIfCancellationRequested();
            }
        }
        catch (Exception error)
        {
            await stepCancellation.CancelAsync();
            if (error is not OperationCanceledException)
                throw;

            // Steps keep running when a silo hands the run over. They are only cancelled if the run itself was cancelled.
            if (await AwaitedWork.IsCancelledAsync(grains.GetGrain<IWorkGrain>(work.Id), time))
            {
                await AwaitedWork.JoinAsync(branches);
                ApplyUpdates(updates.Reader, scheduler);
                await CancelRunAsync(work, plan, scheduler);
            }
            throw;
        }

        await work.ReportAsync(GetProgress(scheduler), scheduler.Run);
        var failure = scheduler.Failure;
        var flow = grains.GetGrain<IFlowGrain>(work.Document.Flow);
        await GrainRetry.CallAsync(
            async () =>
            {
                await flow.EndAsync(work.Id, failure, stop);
                return true;
            },
            time,
            stop
        );
        return failure is null ? scheduler.Run : throw new InvalidInputException(failure);
    }

    /// <summary>Cancels the running steps and reports the end of the run to its flow.</summary>
    private async Task CancelRunAsync(
        WorkContext<FlowRunDocument, FlowRun> work,
        FlowPlan plan,
        FlowRunScheduler scheduler
    )
    {
        await Task.WhenAll(
            scheduler
                .Run.Steps.Where(step => step.Phase is FlowStepPhase.Running)
                .Select(step =>
                    steps.CancelAsync(
                        plan.Document.Steps[step.Name.Split('[')[0]].Do,
                        GetTaskId(work.Id, step.Name, step.Tries)
                    )
                )
        );
        await grains
            .GetGrain<IFlowGrain>(work.Document.Flow)
            .EndAsync(work.Id, "the run was cancelled", CancellationToken.None);
    }

    /// <summary>For a run that restarts from a given step, or that a backfill continues, loads the steps that it reuses from the earlier run.</summary>
    private async Task<FlowRun?> LoadReusedStepsAsync(
        FlowRunDocument run,
        FlowPlan plan,
        CancellationToken cancellationToken
    )
    {
        if (
            run.Ask is not { SourceRunId: { } sourceRunId, From: var from }
            || (from is null && run.AsOf is null)
        )
            return null;

        HashSet<string> stepsToRerun = from is null ? [] : [.. plan.From(from)];
        var earlier = await GrainRetry.CallAsync(
            () => grains.GetGrain<IWorkGrain>(sourceRunId).GetAsync(cancellationToken),
            time,
            cancellationToken
        );
        if ((earlier?.Result ?? earlier?.Checkpoint) is not { } json)
            throw new InvalidInputException(
                $"run {sourceRunId} no longer exists, so its steps cannot be reused."
            );

        var done = JsonSerializer.Deserialize<FlowRun>(json, ContractsJson.Options)!;
        return done with
        {
            Steps = [.. done.Steps.Where(step => !stepsToRerun.Contains(step.Name.Split('[')[0]))],
        };
    }

    /// <summary>Runs a step with its timeout and retries, and writes each retry to <paramref name="updates"/>.</summary>
    /// <returns>The ended step, or the step still in phase Running if the run was stopped.</returns>
    private async Task<FlowStep> RunStepAsync(
        StepCall baseCall,
        DueStep due,
        Func<CancellationToken, Task<string>> writeDocument,
        SemaphoreSlim concurrency,
        ChannelWriter<FlowStep> updates,
        CancellationToken cancellationToken
    )
    {
        var run = baseCall.Id;
        var step = CreateRunningStep(run, due, due.Tries);
        try
        {
            await concurrency.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return step;
        }

        try
        {
            step = step with { StartedAt = time.GetUtcNow() };
            while (true)
            {
                var id = GetTaskId(run, due.Name, step.Tries);
                using var timeout = new CancellationTokenSource(
                    due.Step.Document.Timeout ?? Timeout.InfiniteTimeSpan,
                    time
                );
                using var attemptCancellation = CancellationTokenSource.CreateLinkedTokenSource(
                    cancellationToken,
                    timeout.Token
                );
                try
                {
                    var call = baseCall with
                    {
                        Id = id,
                        Document = await writeDocument(attemptCancellation.Token),
                        MayReuse = steps.MayReuse(due.Step.Document),
                    };
                    var result = await steps.RunAsync(
                        due.Step.Document.Do,
                        call,
                        attemptCancellation.Token
                    );
                    return step with
                    {
                        Phase = result.Refusal is null
                            ? FlowStepPhase.Succeeded
                            : FlowStepPhase.Refused,
                        Reason = result.Refusal ?? result.Note,
                        Result = result.Value,
                        ExecutionId = result.By,
                        IsCached = result.IsCached,
                        EndedAt = time.GetUtcNow(),
                    };
                }
                catch (Exception error)
                    when (!cancellationToken.IsCancellationRequested
                        && (attemptCancellation.IsCancellationRequested || WorkError.IsFinal(error))
                    )
                {
                    var reason = attemptCancellation.IsCancellationRequested
                        ? $"the step timed out after {DurationText.Format(due.Step.Document.Timeout!.Value)}"
                        : error.Message;
                    if (attemptCancellation.IsCancellationRequested)
                        await steps.CancelAsync(due.Step.Document.Do, id);

                    step = step with { Tries = step.Tries + 1, Reason = reason };
                    // Attempts are numbered across resumes, and each resume grants the full number of retries again.
                    if (step.Tries % (due.Step.Document.Retries + 1) == 0)
                        return step with
                        {
                            Phase = FlowStepPhase.Failed,
                            EndedAt = time.GetUtcNow(),
                        };

                    step = step with
                    {
                        ExecutionId = CreateRunningStep(run, due, step.Tries).ExecutionId,
                    };
                    updates.TryWrite(step);
                }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return step;
        }
        finally
        {
            concurrency.Release();
        }
    }

    private FlowStep CreateRunningStep(string run, DueStep due, int tries) =>
        new()
        {
            Name = due.Name,
            Phase = FlowStepPhase.Running,
            Tries = tries,
            ExecutionId = steps.GetExecutionId(
                due.Step.Document.Do,
                GetTaskId(run, due.Name, tries)
            ),
        };

    /// <summary>Applies the queued step updates and returns how many steps have ended.</summary>
    private static int ApplyUpdates(ChannelReader<FlowStep> updates, FlowRunScheduler scheduler)
    {
        var ended = 0;
        while (updates.TryRead(out var step))
        {
            if (step.Phase is FlowStepPhase.Running)
                scheduler.Start(step);
            else
            {
                scheduler.End(step);
                ended++;
            }
        }
        return ended;
    }

    private static WorkProgress GetProgress(FlowRunScheduler scheduler)
    {
        var (ended, all) = scheduler.Count;
        return new WorkProgress
        {
            Done = ended,
            Total = all,
            Unit = "steps",
        };
    }

    private static string GetTaskId(string run, string step, int tries) =>
        $"{run}.{step.Replace('[', '.').Replace("]", "", StringComparison.Ordinal)}{(tries == 0 ? "" : $".{tries}")}";
}
