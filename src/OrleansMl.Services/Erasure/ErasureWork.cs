using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Erasure.Links;
using OrleansMl.Core.Security;
using OrleansMl.Services.Erasure.Links;
using OrleansMl.Services.Erasure.Models;
using OrleansMl.Services.Erasure.Steps;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Erasure;

/// <summary>
/// Erases values in passes until a pass finds nothing. Every step is idempotent, so an attempt after a crash searches again and finds
/// only what is left.
/// </summary>
internal sealed class ErasureWork(
    IErasureStore store,
    IProjects projects,
    RowTracer tracer,
    IEnumerable<IErasureStep> steps,
    ModelReplacement replacement,
    StorageCleanup cleanup,
    TimeProvider time
) : IWork<ErasureWork.Reference, ErasureWork.Reference>
{
    public const string Kind = "erasure";

    // Work that runs concurrently can copy rows after a pass has moved on.
    private const int MaxPasses = 3;

    public async Task<Reference> RunAsync(
        WorkContext<Reference, Reference> work,
        CancellationToken stop
    )
    {
        var (record, state) = await store.FindAsync(work.Id, stop)
            ?? throw new InvalidInputException($"Erasure '{work.Id}' was revoked.");
        if (state.Receipt.FinishedAt is not null)
            return work.Document;

        var attempt = new ErasureAttempt(
            record,
            state,
            projects,
            progress => work.ReportAsync(progress),
            SaveAsync
        );
        await InheritAsync(attempt, stop);

        if (state.Receipt.IsDryRun)
        {
            await SearchAsync(attempt, isReadOnly: true, stop);
            cleanup.ReportOfflineSilos(attempt);
        }
        else
        {
            await Task.Delay(Suppressions.MaxAge, time, stop);
            await SearchAsync(attempt, isReadOnly: false, stop);
            await replacement.RunAsync(attempt, stop);
            await VerifyAsync(attempt, stop);
            await cleanup.RunAsync(attempt, stop);
        }

        await SaveAsync(
            attempt.State with
            {
                Receipt = ErasureReceipts.Create(attempt, time.GetUtcNow()),
                Begun = [],
            },
            attempt.Progress
        );
        return work.Document;

        async Task SaveAsync(ErasureState next, WorkProgress progress)
        {
            // A checkpoint is rejected if a newer attempt has taken over.
            await work.ReportAsync(progress, work.Document);
            await store.SaveAsync(next, stop);
        }
    }

    private async Task VerifyAsync(ErasureAttempt attempt, CancellationToken stop)
    {
        for (var pass = 2; pass <= MaxPasses + 1; pass++)
        {
            await SearchAsync(attempt, isReadOnly: pass > MaxPasses, stop);
            if (attempt.Found.Count == 0)
                return;
        }
    }

    private async Task SearchAsync(ErasureAttempt attempt, bool isReadOnly, CancellationToken stop)
    {
        attempt.BeginPass(isReadOnly);
        var pass = new ErasurePass(await tracer.RunAsync(attempt, stop));
        foreach (var step in steps.OrderBy(step => step.Phase))
            await step.RunAsync(pass, stop);

        foreach (var (kind, name) in pass.Mentions.Unclaimed)
            attempt.Report(
                new(
                    kind,
                    name,
                    "its name, definition or files contain a value; delete and purge it"
                )
            );
        foreach (var (kind, name) in pass.Mentions.Others)
            attempt.ReportOtherMatch(kind, name, "a name, note or file");
    }

    /// <summary>Takes over what earlier erasures of the same values learned about the data that they have rewritten since.</summary>
    private async Task InheritAsync(ErasureAttempt attempt, CancellationToken stop)
    {
        foreach (var task in await store.ListStatesAsync(attempt.Record, stop))
        {
            attempt.Unrelated.UnionWith(task.Unrelated);
            attempt.IsOwnRecord |= task.Receipt.Id == attempt.Record.Id;
            if (task.Receipt.RequestedAt < attempt.FirstRequestedAt)
                attempt.FirstRequestedAt = task.Receipt.RequestedAt;
        }

        var hashes = attempt.Record.Hashes.Select(hash => hash.Hash).ToHashSet();
        var sources = attempt.State.Sources;
        foreach (var (id, record) in await store.ListAsync(stop))
        {
            var isRelated =
                id != attempt.State.Receipt.Id
                && record.Project == attempt.Record.Project
                && record.Columns.Any(attempt.Values.Names)
                && record.Hashes.Any(hash => hashes.Contains(hash.Hash));
            if (!isRelated || await store.FindAsync(id, stop) is not var (_, earlier))
                continue;

            // An unfinished erasure does not know when its sources became clean.
            foreach (var (source, until) in earlier.Sources)
            {
                if (
                    !sources.TryGetValue(source, out var known)
                    || known == DateTimeOffset.MaxValue
                    || (known < until && until != DateTimeOffset.MaxValue)
                )
                    sources[source] = until;
            }
            foreach (var (version, model) in earlier.Models)
                attempt.EarlierModels[version] = model;
            if (record.Key == attempt.Record.Key)
                InheritKeys(attempt.State, earlier);
        }
    }

    private static void InheritKeys(ErasureState state, ErasureState earlier)
    {
        foreach (var (key, events) in earlier.Links)
        {
            if (!state.Links.TryAdd(key, events) && events == RowLinks.Shared)
                state.Links[key] = events;
        }

        // The task that saw a version's latest rewrite knows most about it.
        foreach (var (version, positions) in earlier.Scored)
        {
            if (
                !state.Scored.TryAdd(version, positions)
                && (state.Scored[version].ErasedAt ?? DateTimeOffset.MinValue) < positions.ErasedAt
            )
                state.Scored[version] = positions;
        }
    }

    /// <summary>The task's document and result. Only administrators may read the erasure that it names.</summary>
    public sealed record Reference(string Erasure);
}
