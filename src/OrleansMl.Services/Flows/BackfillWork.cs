using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Work;
using OrleansMl.Services.Lineage;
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
                    work.Document.Causes.SelectMany(cause => GetRunIds(work.Document.Run, cause))
                        .Select(run =>
                            AwaitedWork.CancelAsync(grains.GetGrain<IWorkGrain>(run), time)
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
                !GetRunIds(ask.Run, cause)
                    .Any(run => state.Succeeded.Contains(run) || state.Failed.ContainsKey(run))
            ),
            new ParallelOptions { MaxDegreeOfParallelism = ask.Parallel, CancellationToken = stop },
            async (cause, cancel) =>
            {
                var done = await ExecuteAsync(ask.Run, cause, cancel);
                await turn.WaitAsync(cancel);
                try
                {
                    state =
                        done.Phase is WorkPhase.Succeeded
                            ? state with
                            {
                                Succeeded = [.. state.Succeeded, done.Id],
                            }
                            : state with
                            {
                                Failed = new Dictionary<string, string>(state.Failed)
                                {
                                    [done.Id] = done.Error ?? "the run was cancelled",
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

    private static string[] GetRunIds(FlowRunDocument template, BackfillTrigger cause) =>
        [cause.Run, GetContinuationId(template, cause)];

    private static string GetContinuationId(FlowRunDocument template, BackfillTrigger cause) =>
        $"{template.Flow}.{Derivations.HashOf(cause.Run, BackfillDocument.Kind)[..12]}";

    private async Task<WorkSnapshot> ExecuteAsync(
        FlowRunDocument template,
        BackfillTrigger cause,
        CancellationToken cancellationToken
    )
    {
        var document = template with { Cause = cause.Cause, Due = cause.Due, AsOf = cause.Due };
        var run = grains.GetGrain<IWorkGrain>(cause.Run);
        var begun = await GrainRetry.CallAsync(
            () => run.GetAsync(cancellationToken),
            time,
            cancellationToken
        );

        // If it were resumed, a run that its trigger started would read today's data. A new run takes over its finished steps.
        if (
            begun is { Phase: WorkPhase.Failed }
            && JsonSerializer
                .Deserialize<FlowRunDocument>(begun.Spec.Document, ContractsJson.Options)!
                .AsOf
                is null
        )
        {
            document = document with
            {
                AsOf = begun.EndedAt ?? cause.Due,
                Ask = begun.Checkpoint is null ? null : new() { SourceRunId = cause.Run },
            };
            run = grains.GetGrain<IWorkGrain>(GetContinuationId(template, cause));
        }

        begun = await GrainRetry.CallAsync(
            async () =>
                await run.GetAsync(cancellationToken) is var found
                && found is { Phase: WorkPhase.Failed }
                    ? await AwaitedWork.StartAsync(run.ResumeAsync, cancellationToken)
                    : found,
            time,
            cancellationToken
        );

        // A run started by its trigger has a different time in its spec.
        var spec = begun?.Spec
            ?? new WorkSpec
            {
                Kind = FlowRunDocument.Kind,
                Document = JsonSerializer.Serialize(document, ContractsJson.Options),
                SubmittedBy = $"flow/{template.Flow}",
                KeepFor = FlowRunDocument.KeptFor,
            };
        return await AwaitedWork.DoAsync(run, spec, time, cancellationToken);
    }
}
