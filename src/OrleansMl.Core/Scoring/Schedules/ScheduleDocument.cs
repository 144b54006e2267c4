using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Schedules;
using OrleansMl.Core.Serving.Pipelines;

namespace OrleansMl.Core.Scoring.Schedules;

/// <summary>The definition of a schedule, YAML or JSON: when, and a batch job's definition.</summary>
public sealed record ScheduleDocument : Timetable
{
    /// <summary>What is scored.</summary>
    [Key("The definition of the scoring job to run.")]
    public required ScoringDocument Batch { get; init; }

    /// <summary>What becomes of a firing while an earlier one's job runs.</summary>
    [Key("What to do if the previous job is still active when the next one is due.")]
    [Words("skip", "queue", "cancel")]
    public OverlapPolicy Overlap { get; init; }

    /// <summary>Whether nothing fires.</summary>
    [Key("Whether the schedule is paused.")]
    public bool Paused { get; init; }

    /// <summary>Reads a definition; false with every error when something is wrong.</summary>
    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out BatchScheduleSpec? spec,
        out IReadOnlyList<DocumentError> errors
    ) =>
        Document.TryRead(
            text,
            PipelineLimits.Document,
            (ScheduleDocument read, DocumentReading _) => read.ToSpec(),
            out spec,
            out errors
        );

    private BatchScheduleSpec ToSpec() =>
        new()
        {
            Cron = Cron,
            TimeZone = TimeZone,
            Batch = Batch.ToAsk(),
            Overlap = Overlap,
            Misfire = Misfire,
            MisfireAfter = MisfireAfter,
            Jitter = Jitter,
            From = From,
            Until = Until,
            Paused = Paused,
        };
}
