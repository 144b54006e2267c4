using OrleansMl.Contracts.Work;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;

namespace OrleansMl.Cli.Work;

internal static class WorkText
{
    private const int MaxJsonLength = 500;

    public static string Line(WorkSnapshot work) =>
        $"task {work.Id} {PhaseText.WithVerb(work.Phase)}"
        + (work.QueuePosition is { } position ? $", number {position} in the queue" : "")
        + (work.Progress is { } progress ? $", {Progress(progress)}" : "")
        + (
            work.CancelRequested && !WorkStateMachine.HasEnded(work.Phase)
                ? ", cancellation requested"
                : ""
        )
        + (work.WaitingReason is null ? "" : $". {work.WaitingReason}")
        + (work.Error is null ? "" : $": {work.Error}");

    public static void Show(CliSession session, WorkSnapshot work)
    {
        session.Line(Line(work));
        session.Line(
            $"{work.Spec.Kind} task, submitted by {work.Spec.SubmittedBy} at {TextFormat.Time(work.SubmittedAt)}, priority {work.Spec.Priority}"
        );
        if (work.Attempts is [.., var attempt])
            session.Line(
                $"attempt {attempt.Number} on {attempt.Slot}{(attempt.Error is null || attempt.Error == work.Error ? "" : $": {attempt.Error}")}"
            );
        if (work.ReusedFromId is { } same)
            session.Line(
                $"reused the result of identical task {same}; pass --again to run it again"
            );
        ShowResult(session, work);
        foreach (var file in work.Files)
            session.Line($"file {file.Name}, {ByteSize.Format(file.Bytes)}");
        if (work.ExpiresAt is { } expires)
            session.Line($"kept until {TextFormat.Time(expires)}");
    }

    public static string Progress(WorkProgress? progress) =>
        progress is null ? "" : ProgressText.Of(progress);

    public static string Phase(WorkPhase phase) => phase.ToString().ToLowerInvariant();

    public static void ShowJson(CliSession session, string result) =>
        session.Line(
            result.Length <= MaxJsonLength
                ? $"result {result}"
                : "the result is too long to display; use --json to see it"
        );

    private static void ShowResult(CliSession session, WorkSnapshot work)
    {
        var text = ResultTextAttribute.Find(work.Spec.Kind);
        if (
            (work.Result ?? (text is { ShowsCheckpoint: true } ? work.Checkpoint : null))
            is not { } result
        )
            return;

        if (text is null)
            ShowJson(session, result);
        else
            text.Show(session, result);
    }
}
