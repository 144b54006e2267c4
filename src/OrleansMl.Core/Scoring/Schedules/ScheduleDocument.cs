using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Schedules;
using OrleansMl.Core.Serving.Pipelines;

namespace OrleansMl.Core.Scoring.Schedules;

/// <summary>A schedule's definition in YAML or JSON: a timetable and a batch job.</summary>
public sealed record ScheduleDocument : Timetable
{
    /// <summary>The batch job to run.</summary>
    [Key("The definition of the scoring job to run.")]
    public required ScoringDocument Batch { get; init; }

    /// <summary>How a firing is handled while an earlier job is still running.</summary>
    [Key("What to do if the previous job is still active when the next one is due.")]
    [Words("skip", "queue", "cancel")]
    public OverlapPolicy Overlap { get; init; }

    /// <summary>Whether the schedule is paused.</summary>
    [Key("Whether the schedule is paused.")]
    public bool Paused { get; init; }

    /// <summary>Parses a definition, or returns false with all errors.</summary>
    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out BatchScheduleSpec? spec,
        out IReadOnlyList<DocumentError> errors
    ) =>
        Document.TryRead(
            text,
            PipelineLimits.Document,
            (ScheduleDocument read, DocumentParseContext _) => read.ToSpec(),
            out spec,
            out errors
        );

    private BatchScheduleSpec ToSpec() =>
        new()
        {
            Cron = Cron,
            TimeZone = TimeZone,
            Batch = Batch.ToRequest(),
            Overlap = Overlap,
            Misfire = Misfire,
            MisfireAfter = MisfireAfter,
            Jitter = Jitter,
            From = From,
            Until = Until,
            Paused = Paused,
        };
}
