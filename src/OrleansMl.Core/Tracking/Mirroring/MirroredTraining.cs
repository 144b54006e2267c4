using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Core.Tracking.Mirroring;

/// <summary>Describes a training run as a tracked run.</summary>
public static partial class MirroredTraining
{
    /// <summary>The series of metric points that are learning curves. The other series repeat the final scores.</summary>
    public static IReadOnlyList<string> CurveSeries { get; } = ["step", "train", "validation"];

    /// <summary>Returns the run's copy.</summary>
    /// <param name="points">Its points of <see cref="CurveSeries"/>.</param>
    /// <param name="search">The search that submitted it, if any.</param>
    public static MirroredRun Of(
        TrainingRunSnapshot run,
        IEnumerable<MetricPoint> points,
        WorkSnapshot? search
    )
    {
        var parameters = new Dictionary<string, string>();
        DocumentParams.Add(parameters, run.Spec.Config);

        // The configuration usually names no version, but the version is what makes two runs differ.
        parameters["dataset"] = run.Spec.Dataset.ToString();

        var tags = new Dictionary<string, string?>
        {
            [MirroredRun.KindTag] = "training",
            [MirroredRun.IdTag] = run.Id.Value,
            ["oml.version"] = run.Version?.ToString(),
            ["oml.error"] = run.Error,
            ["oml.warnings"] = Describe(run.Warnings),
        };
        if (search is not null)
            tags[TrackingTags.ParentRunId] = MirroredRunIds.OfSearch(search);

        return new MirroredRun
        {
            Id = MirroredRunIds.OfTrainingRun(run.Id.Value),
            Name = NameOf(run.Id.Value, run.Spec.Name),
            User = run.Spec.SubmittedBy,
            Status = MirroredRun.StatusOf((WorkPhase)run.Phase),
            StartedAt = run.SubmittedAt,
            EndedAt = run.EndedAt,
            Params = parameters,
            Tags = tags,
            Scores = ScoresOf(run),
            Curves =
            [
                .. points.SelectMany(point =>
                    MetricsOf(
                        $"{MirroredRun.CurvePrefix}{point.Series}",
                        point.Values,
                        TimeOf(run, point),
                        point.Step
                    )
                ),
            ],
            Datasets = [InputOf(run.Spec.Dataset)],
        };
    }

    /// <summary>Returns the ID that a person chose, or else the configuration's name with the end of the ID, which tells repeated runs apart.</summary>
    public static string NameOf(string id, string name) =>
        GeneratedId().IsMatch(id) ? $"{name}-{id[^4..]}" : id;

    /// <summary>Returns the scores of a run's model, such as <c>test_accuracy</c>.</summary>
    internal static IReadOnlyList<TrackedMetric> ScoresOf(TrainingRunSnapshot run) =>
        [
            .. run.Evaluations.SelectMany(evaluation =>
                MetricsOf(
                    evaluation.Split,
                    evaluation.Metrics,
                    run.EndedAt ?? run.SubmittedAt,
                    run.Progress?.Step ?? 0
                )
            ),
        ];

    internal static IEnumerable<TrackedMetric> MetricsOf(
        string prefix,
        IReadOnlyDictionary<string, double> values,
        DateTimeOffset time,
        long step
    ) =>
        values.Select(pair => new TrackedMetric(
            TrackedText.Key($"{prefix}_{pair.Key}"),
            pair.Value,
            time.ToUnixTimeMilliseconds(),
            step
        ));

    // A dataset version is immutable, so its number identifies its content.
    internal static DatasetInput InputOf(DatasetVersionId dataset) =>
        new(
            dataset.Name,
            $"v{dataset.Version}",
            "orleansml",
            JsonSerializer.Serialize(new { dataset = dataset.ToString() })
        )
        {
            Tags = [KeyValuePair.Create(TrackingTags.DatasetContext, "training")],
        };

    internal static string? Describe(IReadOnlyList<TrainingWarning>? warnings) =>
        warnings is { Count: > 0 }
            ? string.Join('\n', warnings.Select(warning => warning.Message))
            : null;

    // The form of the IDs that the client library generates, after a project's prefix.
    [GeneratedRegex(@"(?:^|\.)[0-7][0-9a-z]{25}$", RegexOptions.NonBacktracking)]
    private static partial Regex GeneratedId();

    // Points carry only the training time. Counting it from the first attempt gives a point the same timestamp whenever it is copied.
    private static DateTimeOffset TimeOf(TrainingRunSnapshot run, MetricPoint point) =>
        (run.StartedAt ?? run.SubmittedAt).AddSeconds(point.ElapsedSeconds);
}
