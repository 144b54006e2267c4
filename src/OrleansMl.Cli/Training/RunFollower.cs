using OrleansMl.Cli.Effects;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Documents;
using Spectre.Console;

namespace OrleansMl.Cli.Training;

/// <summary>Follows a run until it ends. Shows a progress bar on a terminal, lines elsewhere, or JSON on request.</summary>
internal static class RunFollower
{
    /// <param name="eachEvent">Whether --json prints every event or only the final state.</param>
    /// <param name="reported">Notes that were already printed.</param>
    /// <returns>0 when the run succeeded, else 1.</returns>
    public static async Task<int> FollowAsync(
        CliSession session,
        TrainingRunId run,
        bool eachEvent,
        IReadOnlyList<string>? reported = null
    )
    {
        var lines = new RunLines(session.Environment.TimeProvider);
        var summary = new RunProgressSummary();
        try
        {
            var last = await session.FollowAsync(
                session.Client.Runs.WatchAsync(run, session.Stopping),
                eachEvent,
                e =>
                {
                    foreach (var line in lines.Of(e))
                        session.Line(line);
                    return Task.CompletedTask;
                },
                (task, e) => Draw(task, e, summary)
            );
            if (last is null)
                return ExitCodes.Failed;
            if (!session.Json || !eachEvent)
                session.Result(last.Run, () => Finish(session, last.Run, reported ?? []));
            await EffectText.ShowAsync(session, last.Run.Version);
            return last.Run.Phase == TrainingRunPhase.Succeeded ? ExitCodes.Done : ExitCodes.Failed;
        }
        catch (OperationCanceledException) when (session.Stopping.IsCancellationRequested)
        {
            session.Note(
                $"the training run continues; watch it with 'oml run watch {run}' or stop it with 'oml run cancel {run}'"
            );
            return ExitCodes.Interrupted;
        }
    }

    private static void Draw(ProgressTask task, TrainingEvent e, RunProgressSummary summary)
    {
        summary.Add(e);
        if (e.Run.Progress is { TotalSteps: > 0 } progress)
        {
            task.MaxValue = progress.TotalSteps;
            task.Value = progress.Step;
        }
        task.Description = Markup.Escape(
            $"{RunText.Phase(e.Run.Phase, e.Run.QueuePosition)} {e.Run.WaitingReason ?? summary.ToString()}{string.Concat(e.Run.Diagnostics?.Findings.Select(finding => $", {finding.Code}") ?? [])}"
        );
    }

    private static void Finish(
        CliSession session,
        TrainingRunSnapshot run,
        IReadOnlyList<string> reported
    )
    {
        if (run.Phase == TrainingRunPhase.Succeeded)
        {
            session.Line(
                $"run {run.Id} succeeded in {DurationText.Describe(run.TrainingSeconds)}: model {run.Version}"
            );
            RunText.Evaluations(session, run.Evaluations);
            RunText.Notes(session, [.. run.Notes.Except(reported)]);
            RunText.Warnings(session, run.Warnings);
            RunText.Diagnostics(session, run);
            RunText.Promotion(session, run.Promotion);
            return;
        }
        session.Note(
            $"run {run.Id} {run.Phase.ToString().ToLowerInvariant()}{(run.Error is null ? "" : $": {run.Error}")}"
        );
        foreach (var line in run.Attempts.Count > 0 ? run.Attempts[^1].LogTail : [])
            session.Note($"  {line}");
        RunText.Diagnostics(session, run);
    }
}
