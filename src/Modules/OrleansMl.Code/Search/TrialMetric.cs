using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Code.Search;

/// <summary>Follows the metric that one trial logs through MLflow. Each refresh reads only the new points.</summary>
/// <param name="tracking">The tracking store.</param>
/// <param name="project">The trial's project. Runs of other projects are ignored, whatever their tags say.</param>
/// <param name="task">The trial's task.</param>
/// <param name="metric">The metric's name.</param>
internal sealed class TrialMetric(
    ITrackingStore tracking,
    string project,
    string task,
    string metric
)
{
    private const int MaxPoints = 100_000;
    private int _offset;

    /// <summary>The trial's runs, newest first.</summary>
    public IReadOnlyList<TrackedRun> Runs { get; private set; } = [];

    /// <summary>The run that is followed: the newest with the metric, preferring runs that are not nested.</summary>
    public string? RunId { get; private set; }

    /// <summary>Whether another run of the same attempt could have been followed instead.</summary>
    public bool IsAmbiguous { get; private set; }

    /// <summary>The point with the highest step.</summary>
    public TrackedMetric? Latest { get; private set; }

    /// <summary>The run's first points, by step.</summary>
    public SortedList<long, double> Curve { get; } = [];

    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        Runs = await FindRunsAsync(cancellationToken);
        var candidates = Runs.Where(run => run.Metrics.Any(point => point.Key == metric))
            .GroupBy(run =>
                (
                    Nested: Tag(run, TrackingTags.ParentRunId) is not null,
                    Attempt: Tag(run, TrackingTags.TaskAttempt)
                )
            )
            .OrderBy(group => group.Key.Nested)
            .FirstOrDefault()
            ?.ToList();
        if (candidates is not [var followed, ..])
            return;

        if (followed.Info.Id != RunId)
        {
            RunId = followed.Info.Id;
            _offset = 0;
            Curve.Clear();
        }

        IsAmbiguous = candidates.Count > 1;
        Latest = followed.Metrics.First(point => point.Key == metric);
        if (_offset >= MaxPoints)
            return;

        var page = await tracking.GetMetricHistoryAsync(
            followed.Info.Id,
            metric,
            _offset,
            MaxPoints - _offset,
            cancellationToken
        );
        _offset += page.Items.Count;
        foreach (var point in page.Items)
            Curve[point.Step] = point.Value;
    }

    private static string? Tag(TrackedRun run, string key) =>
        run.Tags.FirstOrDefault(tag => tag.Key == key).Value;

    private async Task<IReadOnlyList<TrackedRun>> FindRunsAsync(CancellationToken cancellationToken)
    {
        var experiments = await tracking.ListExperimentsAsync([project], cancellationToken);
        if (experiments.Count == 0)
            return [];

        var query = new RunQuery([.. experiments.Select(experiment => experiment.Id)])
        {
            Filter =
            [
                new SearchClause(
                    new SearchField(SearchFieldKind.Tag, TrackingTags.Task),
                    SearchOperator.Equal
                )
                {
                    Text = task,
                },
            ],
        };
        return (await tracking.SearchRunsAsync(query, cancellationToken)).Items;
    }
}
