using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Flows;

/// <summary>Runs a flow for past triggers with bounded concurrency. Successful runs are reused and failed runs are resumed.</summary>
public sealed class BackfillWork(IGrainFactory grains, TimeProvider time)
    : IWork<BackfillDocument, BackfillState>
{
    public static WorkTraits Traits => new() { SubjectPage = "flows/{subject}" };

    /// <inheritdoc/>
    public async Task<BackfillState> RunAsync(
        WorkContext<BackfillDocument, BackfillState> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        try
        {
            return await FillAsync(work, stop);
        }
        catch (OperationCanceledException)
        {
            if (await AwaitedWork.IsCancelledAsync(grains.GetGrain<IWorkGrain>(work.Id), time))
                await Task.WhenAll(
                    work.Document.Causes.Select(cause =>
                        AwaitedWork.CancelAsync(grains.GetGrain<IWorkGrain>(cause.Run), time)
                    )
                );
            throw;
        }
    }

    private async Task<BackfillState> FillAsync(
        WorkContext<BackfillDocument, BackfillState> work,
        CancellationToken stop
    )
    {
        var ask = work.Document;
        var state = work.Checkpoint ?? new BackfillState();
        // All runs had ended, so this is a request to retry the failed ones.
        if (state.Succeeded.Count + state.Failed.Count == ask.Causes.Count)
            state = state with { Failed = new Dictionary<string, string>() };
        using var turn = new SemaphoreSlim(1);
        await Parallel.ForEachAsync(
            ask.Causes.Where(cause =>
                !state.Succeeded.Contains(cause.Run) && !state.Failed.ContainsKey(cause.Run)
            ),
            new ParallelOptions { MaxDegreeOfParallelism = ask.Parallel, CancellationToken = stop },
            async (cause, cancel) =>
            {
                var run = grains.GetGrain<IWorkGrain>(cause.Run);
                // A run started by its trigger has a different time in its spec.
                var begun = await GrainRetry.CallAsync(
                    async () =>
                        await run.GetAsync(cancel) is var found
                        && found is { Phase: WorkPhase.Failed }
                            ? await AwaitedWork.StartAsync(run.ResumeAsync, cancel)
                            : found,
                    time,
                    cancel
                );
                var done = await AwaitedWork.DoAsync(
                    run,
                    begun?.Spec
                        ?? new WorkSpec
                        {
                            Kind = FlowRunDocument.Kind,
                            Document = JsonSerializer.Serialize(
                                ask.Run with
                                {
                                    Cause = cause.Cause,
                                    Due = cause.Due,
                                },
                                ContractsJson.Options
                            ),
                            SubmittedBy = $"flow/{ask.Run.Flow}",
                            KeepFor = FlowRunDocument.KeptFor,
                        },
                    time,
                    cancel
                );
                await turn.WaitAsync(cancel);
                try
                {
                    state =
                        done.Phase is WorkPhase.Succeeded
                            ? state with
                            {
                                Succeeded = [.. state.Succeeded, cause.Run],
                            }
                            : state with
                            {
                                Failed = new Dictionary<string, string>(state.Failed)
                                {
                                    [cause.Run] = done.Error ?? "the run was cancelled",
                                },
                            };
                    await work.ReportAsync(
                        state.Succeeded.Count + state.Failed.Count,
                        ask.Causes.Count,
                        "runs",
                        state
                    );
                }
                finally
                {
                    turn.Release();
                }
            }
        );
        return state.Failed.Count == 0
            ? state
            : throw new InvalidInputException(
                $"{state.Failed.Count} of {ask.Causes.Count} runs did not succeed. The first unsuccessful one is run {state.Failed.First().Key}. Reason: {state.Failed.First().Value}"
            );
    }
}
