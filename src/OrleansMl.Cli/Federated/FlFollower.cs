using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using Spectre.Console;

namespace OrleansMl.Cli.Federated;

/// <summary>Follows a federated job until it ends. Shows a progress bar on a terminal, one line per round elsewhere, or JSON on request.</summary>
internal static class FlFollower
{
    // Rounds may finish faster than they are polled.
    private const int RoundsAtOnce = 1_000;

    /// <param name="eachChange">Whether --json prints every change or only the final state.</param>
    /// <returns>0 when the job succeeded, else 1.</returns>
    public static async Task<int> FollowAsync(
        CliSession session,
        string job,
        bool eachChange,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await FollowToEndAsync(session, job, eachChange, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            session.Note(
                $"the job continues; watch it with 'oml federated-job watch {job}' or stop it with 'oml federated-job cancel {job}'"
            );
            return ExitCodes.Interrupted;
        }
    }

    /// <summary>Like <see cref="FollowAsync"/>, but throws if it is cancelled.</summary>
    public static async Task<int> FollowToEndAsync(
        CliSession session,
        string job,
        bool eachChange,
        CancellationToken cancellationToken
    )
    {
        var reported = 0;
        HashSet<string> noted = [];
        FederatedJobPhase? phase = null;
        var last = (
            await session.FollowAsync(
                ChangesAsync(session, job, cancellationToken),
                eachChange,
                PrintAsync,
                Draw
            )
        )!;
        if (!session.Json || !eachChange)
            session.Result(last, () => Finish(session, last));
        WriteNotes(last);
        FlText.NoteFailedRounds(session, last);
        return last.Phase == FederatedJobPhase.Succeeded ? ExitCodes.Done : ExitCodes.Failed;

        void WriteNotes(FederatedJobSnapshot change)
        {
            foreach (var note in (change.Notes ?? []).Where(noted.Add))
                session.Note($"note: {note}");
        }

        async Task PrintAsync(FederatedJobSnapshot change)
        {
            WriteNotes(change);

            while (change.LastRound is { } newest && newest.Round > reported)
            {
                // Report every round that finished since the last poll.
                var rounds =
                    newest.Round == reported + 1
                        ? [newest]
                        : await session.Client.Federated.GetRoundsAsync(
                            change.Spec.Name,
                            reported + 1,
                            RoundsAtOnce,
                            cancellationToken
                        );
                foreach (var round in rounds)
                    session.Line(FlText.Round(round));
                reported = rounds.Count > 0 ? rounds[^1].Round : newest.Round;
            }
            if (change.Phase != phase && change.Phase < FederatedJobPhase.Succeeded)
                session.Line(FlText.Phase(change.Phase));
            phase = change.Phase;
        }
    }

    /// <summary>Yields the job's current state, then each change until it ends.</summary>
    private static async IAsyncEnumerable<FederatedJobSnapshot> ChangesAsync(
        CliSession session,
        string job,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var seen = await session.Client.Federated.GetAsync(job, cancellationToken);
        yield return seen;
        while (seen.Phase < FederatedJobPhase.Succeeded)
        {
            var next = await session.Client.Federated.WaitAsync(
                job,
                seen.Revision,
                cancellationToken
            );
            if (next.Revision == seen.Revision)
                continue;
            seen = next;
            yield return next;
        }
    }

    private static void Draw(ProgressTask task, FederatedJobSnapshot job)
    {
        task.MaxValue = Math.Max(1, job.Spec.Stop.Rounds);
        task.Value = job.SucceededRounds ?? job.LastRound?.Round ?? 0;
        task.Description = Markup.Escape(
            job.LastRound is { } round ? FlText.Round(round) : FlText.Phase(job)
        );
    }

    private static void Finish(CliSession session, FederatedJobSnapshot job)
    {
        if (job.Phase != FederatedJobPhase.Succeeded)
        {
            session.Note(
                $"job {job.Spec.Name} {FlText.Phase(job.Phase)}{(job.Error is null ? "" : $": {job.Error}")}"
            );
            return;
        }
        session.Line(
            job.Spec.Stop.Rounds == 0
                ? $"job {job.Spec.Name} succeeded"
                : $"job {job.Spec.Name} succeeded after {Plurals.Count(job.SucceededRounds ?? job.LastRound?.Round ?? job.Round, "round")}: model {(job.LastRound is { Version: not null } last ? FlText.Versions(last) : job.Version)}"
        );
        if (job.Error is not null)
            session.Line($"stop reason: {job.Error}");
        FlText.Results(session, job);
    }
}
