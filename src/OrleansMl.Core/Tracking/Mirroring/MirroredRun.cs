using OrleansMl.Contracts.Work;

namespace OrleansMl.Core.Tracking.Mirroring;

/// <summary>What the tracked copy of a training run, search or trial should contain.</summary>
public sealed record MirroredRun
{
    /// <summary>The tag that marks a copy: <c>training</c>, <c>search</c> or <c>trial</c>.</summary>
    public const string KindTag = "oml.kind";

    /// <summary>The tag with the ID of the training run or search.</summary>
    public const string IdTag = "oml.id";

    /// <summary>The prefix of the metrics that were measured during training, as opposed to those of the final model.</summary>
    public const string CurvePrefix = "curve_";

    /// <summary>The tracked run's ID.</summary>
    public required string Id { get; init; }

    /// <summary>The name that the copy is created with.</summary>
    public required string Name { get; init; }

    /// <summary>The submitter.</summary>
    public required string User { get; init; }

    /// <summary>The status.</summary>
    public required TrackedRunStatus Status { get; init; }

    /// <summary>When the run was submitted.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>When the run ended; null if it has not.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The parameters.</summary>
    public IReadOnlyDictionary<string, string> Params { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The tags. A null value removes a tag that no longer applies, such as the error of a resumed run.</summary>
    public IReadOnlyDictionary<string, string?> Tags { get; init; } =
        new Dictionary<string, string?>();

    /// <summary>The current scores.</summary>
    public IReadOnlyList<TrackedMetric> Scores { get; init; } = [];

    /// <summary>The points of the learning curves.</summary>
    public IReadOnlyList<TrackedMetric> Curves { get; init; } = [];

    /// <summary>The datasets that the run used.</summary>
    public IReadOnlyList<DatasetInput> Datasets { get; init; } = [];

    /// <summary>Returns the batch that brings a stored copy up to date, or null if it is. What clients have added is kept.</summary>
    /// <param name="stored">The copy; null if there is none yet.</param>
    public RunBatch? ChangesSince(TrackedRun? stored)
    {
        var latest = stored?.Metrics.ToDictionary(metric => metric.Key) ?? [];
        var parameters = stored?.Params.ToDictionary() ?? [];
        var tags = stored?.Tags.ToDictionary() ?? [];
        var endTime = EndedAt?.ToUnixTimeMilliseconds();

        var batch = new RunBatch
        {
            Status = Status == stored?.Info.Status ? null : Status,
            EndTime = endTime == stored?.Info.EndTime ? null : endTime,
            Params = [.. Params.Where(pair => !parameters.ContainsKey(pair.Key))],
            Tags =
            [
                .. from tag in Tags
                where tag.Value is not null
                let value = TrackedText.Shorten(tag.Value, TrackingRules.MaxTagLength)
                where tags.GetValueOrDefault(tag.Key) != value
                select KeyValuePair.Create(tag.Key, value),
            ],
            Metrics =
            [
                .. Scores.Where(score =>
                    !score.Value.Equals(latest.GetValueOrDefault(score.Key)?.Value)
                ),
                .. Curves.Where(point => IsNew(point, latest.GetValueOrDefault(point.Key))),
            ],
            Datasets = stored is { Datasets.Count: > 0 } ? [] : Datasets,
        };

        return
            batch
                is { Status: null, EndTime: null, Params: [], Tags: [], Metrics: [], Datasets: [] }
            ? null
            : batch;
    }

    /// <summary>Translates a task's phase.</summary>
    public static TrackedRunStatus StatusOf(WorkPhase phase) =>
        phase switch
        {
            WorkPhase.Queued => TrackedRunStatus.Scheduled,
            WorkPhase.Succeeded => TrackedRunStatus.Finished,
            WorkPhase.Failed => TrackedRunStatus.Failed,
            WorkPhase.Cancelled => TrackedRunStatus.Killed,
            _ => TrackedRunStatus.Running,
        };

    // A resumed attempt repeats the steps since its checkpoint. The curve keeps the points that were copied first.
    private static bool IsNew(TrackedMetric point, TrackedMetric? latest) =>
        latest is null || point.Step > latest.Step;
}
