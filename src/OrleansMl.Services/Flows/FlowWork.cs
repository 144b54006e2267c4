using System.Text.Json;
using System.Threading.Channels;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Flows;

/// <summary>
/// Runs a flow. Each step is a look-up first, then work of its own under an id made of the run's and its name: whoever goes on with the run
/// finds what was begun. What has ended is written down now and then, not for each step: to look it up again costs next to nothing.
/// </summary>
public sealed class FlowWork(IGrainFactory grains, FlowSteps steps, TimeProvider time)
    : IWork<FlowRunDocument, FlowRun>
{
    /// <summary>Each so many steps make a run wait one period longer before it is written down again, which costs the more the more it has.</summary>
    private const int StepsAPeriod = 250;

    private static readonly TimeSpan WritePeriod = TimeSpan.FromMilliseconds(250);

    /// <inheritdoc/>
    public async Task<FlowRun> RunAsync(
        WorkContext<FlowRunDocument, FlowRun> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        if (!FlowDocument.TryParse(work.Document.Text, out var plan, out var errors))
            throw DocumentError.Refuse("flow", errors);
        var before = work.Checkpoint ?? await FindBeforeAsync(work.Document, plan, stop);
        var course = new FlowCourse(work.Document, work.Id, plan, before, time);
        // What all steps' calls have; each adds its own id and document.
        var common = new StepCall(work.Id, "", $"flow/{work.Document.Flow}")
        {
            IsFirst = work.Attempt == 1,
            IsJudged = JudgedModels.AreOf(plan),
        };
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var turns = new SemaphoreSlim(plan.Document.Parallel);
        var ends = Channel.CreateUnbounded<FlowStep>();
        var (running, writtenAt) = (0, time.GetTimestamp());
        try
        {
            while (true)
            {
                foreach (var due in course.Next())
                {
                    running++;
                    course.Start(Running(work.Id, due, due.Tries));
                    _ = Task.Run(
                        async () =>
                        {
                            try
                            {
                                ends.Writer.TryWrite(
                                    await DoAsync(common, due, turns, ends.Writer, over.Token)
                                );
                            }
                            catch (Exception error)
                            {
                                // A part of the cluster is away: the next attempt goes on.
                                ends.Writer.TryComplete(error);
                            }
                        },
                        CancellationToken.None
                    );
                }
                if (running == 0)
                    break;
                var end = ends.Reader.WaitToReadAsync(stop).AsTask();
                var period = WritePeriod * (1 + (course.Size / StepsAPeriod));
                var left = period - time.GetElapsedTime(writtenAt);
                if (
                    left <= TimeSpan.Zero
                    || await Task.WhenAny(end, Task.Delay(left, time, stop)) != end
                )
                {
                    await work.ReportAsync(Progress(course), course.Run);
                    writtenAt = time.GetTimestamp();
                }
                await end;
                running -= Note(ends.Reader, course);
                stop.ThrowIfCancellationRequested();
            }
        }
        catch (Exception error)
        {
            await over.CancelAsync();
            if (error is not OperationCanceledException)
                throw;
            // A silo that leaves hands over: what was begun goes on. Who cancels a run means its steps, too.
            if (await AwaitedWork.IsCancelledAsync(grains.GetGrain<IWorkGrain>(work.Id), time))
            {
                Note(ends.Reader, course);
                await Task.WhenAll(
                    course
                        .Run.Steps.Where(step => step.Phase is FlowStepPhase.Running)
                        .Select(step =>
                            steps.CancelAsync(
                                plan.Document.Steps[step.Name.Split('[')[0]].Do,
                                IdOf(work.Id, step.Name, step.Tries)
                            )
                        )
                );
                await grains
                    .GetGrain<IFlowGrain>(work.Document.Flow)
                    .EndAsync(work.Id, "the run was cancelled", CancellationToken.None);
            }
            throw;
        }
        await work.ReportAsync(Progress(course), course.Run);
        var failure = course.Failure;
        var flow = grains.GetGrain<IFlowGrain>(work.Document.Flow);
        await Patience.CallAsync(
            async () =>
            {
                await flow.EndAsync(work.Id, failure, stop);
                return true;
            },
            time,
            stop
        );
        return failure is null ? course.Run : throw new InvalidInputException(failure);
    }

    /// <summary>Of a run that begins at a step, what an earlier one had done before it.</summary>
    private async Task<FlowRun?> FindBeforeAsync(
        FlowRunDocument run,
        FlowPlan plan,
        CancellationToken stop
    )
    {
        if (run.Ask is not { From: { } from, Of: { } of })
            return null;
        var anew = plan.From(from);
        var earlier = await Patience.CallAsync(
            () => grains.GetGrain<IWorkGrain>(of).GetAsync(stop),
            time,
            stop
        );
        if ((earlier?.Result ?? earlier?.Reached) is not { } json)
            throw new InvalidInputException(
                $"run {of} no longer exists, so its steps cannot be reused."
            );
        var done = JsonSerializer.Deserialize<FlowRun>(json, ContractsJson.Options)!;
        return done with
        {
            Steps = [.. done.Steps.Where(step => !anew.Contains(step.Name.Split('[')[0]))],
        };
    }

    private async Task<FlowStep> DoAsync(
        StepCall common,
        DueStep due,
        SemaphoreSlim turns,
        ChannelWriter<FlowStep> tries,
        CancellationToken stop
    )
    {
        var run = common.Id;
        var step = Running(run, due, due.Tries);
        try
        {
            await turns.WaitAsync(stop);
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
                var id = IdOf(run, due.Name, step.Tries);
                using var late = new CancellationTokenSource(
                    due.Step.Document.Within ?? Timeout.InfiniteTimeSpan,
                    time
                );
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, late.Token);
                try
                {
                    var call = common with
                    {
                        Id = id,
                        Document = due.Step.Document.With?.Write(due.Values.Find) ?? "{}",
                    };
                    var result = await steps.RunAsync(due.Step.Document.Do, call, limit.Token);
                    return step with
                    {
                        Phase = result.Refusal is null
                            ? FlowStepPhase.Succeeded
                            : FlowStepPhase.Refused,
                        Reason = result.Refusal ?? result.Note,
                        Result = result.Value,
                        By = result.By,
                        WasThere = result.WasThere,
                        EndedAt = time.GetUtcNow(),
                    };
                }
                catch (Exception error)
                    when (!stop.IsCancellationRequested
                        && (limit.IsCancellationRequested || WorkError.IsFinal(error))
                    )
                {
                    var reason = limit.IsCancellationRequested
                        ? $"the step timed out after {SpanText.Format(due.Step.Document.Within!.Value)}"
                        : error.Message;
                    if (limit.IsCancellationRequested)
                        await steps.CancelAsync(due.Step.Document.Do, id);
                    step = step with { Tries = step.Tries + 1, Reason = reason };
                    // A run that goes on after the step failed gives it all its tries anew.
                    if (step.Tries % (due.Step.Document.Retries + 1) == 0)
                        return step with
                        {
                            Phase = FlowStepPhase.Failed,
                            EndedAt = time.GetUtcNow(),
                        };
                    step = step with { By = Running(run, due, step.Tries).By };
                    tries.TryWrite(step);
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return step;
        }
        finally
        {
            turns.Release();
        }
    }

    private FlowStep Running(string run, DueStep due, int tries) =>
        new()
        {
            Name = due.Name,
            Phase = FlowStepPhase.Running,
            Tries = tries,
            By = steps.DoerOf(due.Step.Document.Do, IdOf(run, due.Name, tries)),
        };

    /// <summary>Notes what steps have told; gives how many of them have ended.</summary>
    private static int Note(ChannelReader<FlowStep> told, FlowCourse course)
    {
        var ended = 0;
        while (told.TryRead(out var step))
        {
            if (step.Phase is FlowStepPhase.Running)
                course.Start(step);
            else
            {
                course.End(step);
                ended++;
            }
        }
        return ended;
    }

    private static WorkProgress Progress(FlowCourse course)
    {
        var (ended, all) = course.Count;
        return new WorkProgress
        {
            Done = ended,
            Of = all,
            Unit = "steps",
        };
    }

    private static string IdOf(string run, string step, int tries) =>
        $"{run}.{step.Replace('[', '.').Replace("]", "", StringComparison.Ordinal)}{(tries == 0 ? "" : $".{tries}")}";
}
