using OrleansMl.Contracts.Training;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Cli.Training;

internal static class RunText
{
    private const int MaxClasses = 30;

    public static string Phase(TrainingRunPhase phase, int? queuePosition = null) =>
        queuePosition is { } position ? $"{Name(phase)} ({position})" : Name(phase);

    /// <summary>The run's ID and phase as a sentence.</summary>
    public static string Status(TrainingRunSnapshot run) =>
        $"run {run.Id} {PhaseText.WithVerb(run.Phase)}"
        + (run.QueuePosition is { } position ? $" ({position})" : "");

    public static string Progress(TrainingProgress? progress) =>
        progress is null or { TotalSteps: 0 }
            ? progress?.Preparation ?? ""
            : $"epoch {progress.Epoch}/{progress.Epochs}, step {progress.Step}/{progress.TotalSteps}";

    public static void Show(CliSession session, TrainingRunSnapshot run)
    {
        session.Line(
            $"run {run.Id} ({run.Spec.Name}): {Phase(run.Phase, run.QueuePosition)}{(run.CancelRequested ? ", cancellation requested" : "")}"
        );
        session.Line(
            $"dataset {run.Spec.Dataset}, model {run.Version?.ToString() ?? run.Spec.Model}, on {run.Spec.Accelerator}"
        );
        var started = run.StartedAt is null ? "" : $", started {TextFormat.Time(run.StartedAt)}";
        var ended = run.EndedAt is null ? "" : $", ended {TextFormat.Time(run.EndedAt)}";
        session.Line(
            $"submitted {TextFormat.Time(run.SubmittedAt)}{started}{ended}, training time {DurationText.Describe(run.TrainingSeconds)}"
        );
        if (run.Progress is { } progress)
            session.Line(
                $"{Progress(progress)}, {TextFormat.Count((long)progress.ExamplesPerSecond)} examples/s"
            );
        Waiting(session, run);
        if (run.Error is not null)
            session.Line($"error: {run.Error}");
        if (run.Attempts.Count > 0)
            session.Table(
                run.Attempts,
                ("attempt", a => $"{a.Number}"),
                ("slot", a => a.Slot),
                ("outcome", a => a.Outcome.ToString()),
                ("from step", a => $"{a.FromStep}"),
                ("started", a => TextFormat.Time(a.StartedAt)),
                ("ended", a => TextFormat.Time(a.EndedAt)),
                ("error", a => a.Error ?? "")
            );
        Evaluations(session, run.Evaluations);
        ShowBeforeAndAfter(session, run.Evaluations);
        Notes(session, run.Notes);
        Warnings(session, run.Warnings);
        Diagnostics(session, run);
        Promotion(session, run.Promotion);
    }

    public static void Waiting(CliSession session, TrainingRunSnapshot run)
    {
        if (run.WaitingReason is { } reason)
            session.Line($"waiting: {reason}");
    }

    public static void Evaluations(CliSession session, IReadOnlyList<Evaluation> evaluations) =>
        EvaluationText.Show(session, evaluations);

    /// <summary>Prints the effect of fine-tuning on old rows, new rows and each class.</summary>
    public static void ShowBeforeAndAfter(CliSession session, IReadOnlyList<Evaluation> evaluations)
    {
        var parts = evaluations.SelectMany(ModelHistories.OldAndNew).ToList();
        if (parts.Count > 0)
            session.Table(
                parts,
                ("evaluated on", part => part.IsNew ? "new data" : "earlier data"),
                ("examples", part => TextFormat.Count(part.Part.Examples)),
                ("before", part => TextFormat.Metrics(part.Part.Before, 3)),
                ("after", part => TextFormat.Metrics(part.Part.Metrics, 3))
            );
        if (evaluations.FirstOrDefault(e => e.RecallBefore.Count > 0) is not { } classes)
            return;
        session.Table(
            classes
                .Labels.Select((label, i) => (label, Row: classes.ConfusionMatrix[i], i))
                .Where(row => row.Row.Sum() > 0)
                .Take(MaxClasses),
            ("class", row => row.label),
            ("examples", row => TextFormat.Count(row.Row.Sum())),
            ("recall before", row => Share(classes.RecallBefore.GetValueOrDefault(row.label))),
            ("recall after", row => Share((double)row.Row[row.i] / row.Row.Sum()))
        );
    }

    private static string Share(double value) => TextFormat.Number(Math.Round(value, 3));

    public static void Notes(CliSession session, IReadOnlyList<string> notes)
    {
        foreach (var note in notes)
            session.Line($"note: {note}");
    }

    /// <summary>Prints warnings as a block of their own, so that they stand out from the notes.</summary>
    public static void Warnings(CliSession session, IReadOnlyList<TrainingWarning>? warnings)
    {
        if (warnings is not { Count: > 0 })
            return;

        session.Line("");
        foreach (var warning in warnings)
            session.Line($"WARNING ({warning.Code}): {warning.Message}");
        session.Line("");
    }

    /// <summary>Prints the sanity check's result, and the findings that no warning has already reported.</summary>
    public static void Diagnostics(CliSession session, TrainingRunSnapshot run)
    {
        if (run.Diagnostics is not { } diagnostics)
            return;

        if (diagnostics.Sanity is { } sanity)
            session.Line(sanity);
        foreach (
            var finding in diagnostics.Findings.Where(finding =>
                run.Warnings?.Any(warning => warning.Code == finding.Code) != true
            )
        )
            session.Line($"FINDING ({finding.Code}): {finding}");
    }

    /// <summary>Prints whether the alias moved to the new version, and why.</summary>
    public static void Promotion(CliSession session, PromotionDecision? promotion)
    {
        if (promotion is not null)
            session.Line(
                $"{promotion.Alias} {(promotion.Promoted ? "moved" : "not moved")}: {promotion.Reason}"
            );
    }

    private static string Name(TrainingRunPhase phase) => phase.ToString().ToLowerInvariant();
}
