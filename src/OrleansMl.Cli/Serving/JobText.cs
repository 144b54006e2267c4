using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Work;

namespace OrleansMl.Cli.Serving;

internal static class JobText
{
    public static string Line(InferenceJobSnapshot job) =>
        $"job {job.Id} {PhaseText.WithVerb(job.Phase)}, {TextFormat.Count(job.RowsDone)} of {Plurals.Count(job.Spec.Rows, "row")}"
        + (job.RowsPerSecond > 0 ? $", {TextFormat.Count((long)job.RowsPerSecond)} rows/s" : "")
        + (ProgressText.TimeLeft(job) is { } left ? $", {left}" : "")
        + (job.CancelRequested ? ", cancellation requested" : "")
        + (job.Error is null ? "" : $": {job.Error}");

    public static void Show(CliSession session, InferenceJobSnapshot job)
    {
        session.Line(Line(job));
        var spec = job.Spec;
        session.Line(
            spec.Dataset is { } dataset
                ? $"{spec.Model} on {dataset}{(spec.Split is null ? "" : $", split {spec.Split}")}"
                : $"{spec.Model} on a request"
        );
        if (job.Attempt > 0)
            session.Line(
                $"attempt {job.Attempt} on {job.Silo}, {job.Chunks.Count} {(job.Chunks.Count == 1 ? "chunk" : "chunks")} done"
            );
        if (spec.WriteTo is { } destination)
            session.Line(
                $"{(job.Phase is InferenceJobPhase.Succeeded ? "wrote to" : "destination:")} {ScoringDestinations.Describe(destination)}"
            );
        if (job.ResultDataset is { } result)
            session.Line($"{(spec.Rows == 0 ? "kept" : "created")} dataset {result}");
        else if (job.Phase is InferenceJobPhase.Succeeded)
            session.Line(
                $"download the result with: oml job download {job.Id} {(job.Result is null ? "FOLDER" : "FILE")}"
            );
        foreach (var sentence in RowNotes.Sentences(job.Notes))
            session.Line($"note: {sentence}");
        if (job.ExpiresAt is { } expires)
            session.Line($"kept until {TextFormat.Time(expires)}");
    }

    public static string Phase(InferenceJobPhase phase) =>
        char.ToLowerInvariant($"{phase}"[0]) + $"{phase}"[1..];
}
