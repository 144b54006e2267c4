using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.TestSupport.Training;

/// <summary>In-memory metric points with fault injection.</summary>
public sealed class MemoryMetricsStore(FaultPlan faults) : ITrainingMetricsStore
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TrainingRunId, int> _fences = [];
    private readonly SortedDictionary<
        (string Run, string Series, long Step),
        MetricPoint
    > _points = [];

    /// <summary>Adds points of a run that has no attempts.</summary>
    public void Add(string run, IEnumerable<MetricPoint> points)
    {
        lock (_gate)
            foreach (var point in points)
                _points[(run, point.Series, point.Step)] = point;
    }

    public Task BeginAttemptAsync(
        TrainingRunId run,
        int attempt,
        long resumeStep,
        CancellationToken cancellationToken
    ) => faults.ApplyAsync($"fence {run}", () =>
        {
            lock (_gate)
            {
                if (_fences.GetValueOrDefault(run) < attempt)
                {
                    _fences[run] = attempt;
                    foreach (
                        var key in _points
                            .Keys.Where(key => key.Run == run.Value && key.Step > resumeStep)
                            .ToList()
                    )
                        _points.Remove(key);
                }
                Check(run, attempt);
            }
            return Task.CompletedTask;
        });

    public Task AppendAsync(
        TrainingRunId run,
        int attempt,
        IReadOnlyList<MetricPoint> points,
        CancellationToken cancellationToken
    )
    {
        if (points.Count > 1_000)
            throw new InvalidInputException($"{points.Count} points are too many at once.");
        return faults.ApplyAsync($"points {run}", () =>
        {
            lock (_gate)
            {
                Check(run, attempt);
                Add(run.Value, points);
            }
            return Task.CompletedTask;
        });
    }

    public Task<IReadOnlyList<MetricPoint>> ReadAsync(
        TrainingRunId run,
        string? series,
        int limit,
        CancellationToken cancellationToken
    )
    {
        List<MetricPoint>[] found;
        lock (_gate)
            found =
            [
                .. _points
                    .Where(row =>
                        row.Key.Run == run.Value && row.Key.Series == (series ?? row.Key.Series)
                    )
                    .GroupBy(row => row.Key.Series, row => row.Value)
                    .Select(points => points.ToList()),
            ];
        var shares = SeriesShares.Of([.. found.Select(points => (long)points.Count)], limit);
        return Task.FromResult<IReadOnlyList<MetricPoint>>([
            .. found
                .SelectMany((points, i) => Thin(points, (int)shares[i]))
                .OrderBy(point => point.Step)
                .ThenBy(point => point.Series, StringComparer.Ordinal),
        ]);
    }

    private static IEnumerable<MetricPoint> Thin(List<MetricPoint> points, int most) =>
        most == points.Count ? points
        : most == 1 ? points[^1..]
        : Enumerable.Range(0, most).Select(i => points[i * (points.Count - 1) / (most - 1)]);

    private void Check(TrainingRunId run, int attempt)
    {
        var newest = _fences.GetValueOrDefault(run);
        if (attempt < newest)
            throw new StaleAttemptException($"Attempt {attempt} of {run} is past.");
        if (attempt > newest)
            throw new ConflictException($"Attempt {attempt} of {run} has not begun.");
    }
}
