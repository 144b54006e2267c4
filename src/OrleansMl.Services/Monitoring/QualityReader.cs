using System.Collections.Concurrent;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Services.Monitoring;

/// <summary>Reads stored quality statistics together with their versions' evaluators. Deleted versions are left out. Thread-safe.</summary>
internal sealed class QualityReader(
    IQualityStore store,
    IModelSource models,
    IOutcomeRowStore? loops = null
) : IDatabaseCache
{
    private const int MaxCached = 256;
    private readonly ConcurrentDictionary<ModelVersionId, LiveTask> _tasks = new();

    /// <summary>Returns the tasks of those of the versions that exist.</summary>
    public async Task<Dictionary<int, LiveTask>> FindTasksAsync(
        string model,
        IEnumerable<int> versions,
        CancellationToken cancellationToken
    )
    {
        if (_tasks.Count >= MaxCached)
            _tasks.Clear();

        Dictionary<int, LiveTask> found = [];
        foreach (
            var id in versions.Distinct().Select(version => new ModelVersionId(model, version))
        )
        {
            if (_tasks.TryGetValue(id, out var known))
                found[id.Version] = known;
            else if (await models.FindVersionAsync(id, cancellationToken) is { } version)
                found[id.Version] = _tasks.GetOrAdd(id, new LiveTask(version));
        }
        return found;
    }

    /// <summary>
    /// Returns the tasks of a model with continuous training. Its outcomes outlive the versions that predicted them, so the latest
    /// version's task stands in for that of a deleted one.
    /// </summary>
    public async Task<Dictionary<int, LiveTask>> FindRetrainedTasksAsync(
        string model,
        IEnumerable<int> versions,
        int latest,
        CancellationToken cancellationToken
    )
    {
        var wanted = versions.ToHashSet();
        var found = await FindTasksAsync(model, wanted, cancellationToken);
        if (
            found.Count == wanted.Count
            || !(await FindTasksAsync(model, [latest], cancellationToken)).TryGetValue(
                latest,
                out var standIn
            )
        )
            return found;

        return wanted.ToDictionary(
            version => version,
            version => found.GetValueOrDefault(version, standIn)
        );
    }

    /// <summary>Like <see cref="ReadByPredictionAsync"/>, with the outcomes of all versions, also deleted ones, under one version's number.</summary>
    public async Task<(
        List<QualityWindow> Windows,
        Dictionary<int, LiveTask> Tasks
    )> ReadAsOneVersionAsync(
        ModelVersionId version,
        ServingPolicy serving,
        QualityPolicy quality,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var windows = await store.ReadByPredictionAsync(
            version.Name,
            QualityClock.OldestByPrediction(serving, quality, now),
            quality.WindowSeconds,
            cancellationToken
        );
        var tasks = await FindTasksAsync(
            version.Name,
            windows.Count == 0 ? [] : [version.Version],
            cancellationToken
        );
        var merged = windows
            .GroupBy(window => window.Begin)
            .Select(same =>
                same.First() with
                {
                    Version = version.Version,
                    Tally = QualityMeasures.Sum(same.Select(window => window.Tally)),
                }
            );
        return (tasks.Count == 0 ? [] : [.. merged], tasks);
    }

    /// <summary>Returns the time from which the outcomes that have arrived are a selection; null without continuous training, which estimates it.</summary>
    public async Task<DateTimeOffset?> FindMatureBeforeAsync(
        string model,
        ServingPolicy serving,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (
            loops is null
            || QualityPolicies.RetrainingOf(serving) is null
            || (await loops.GetStateAsync(model, cancellationToken)).Delays is not { } delays
        )
            return null;

        // The last cycle knew nothing of the predictions since.
        return
            delays is { IsDependent: true, MatureAge: { } horizon }
            && now - horizon < delays.MatureBefore
            ? now - horizon
            : delays.MatureBefore;
    }

    public async Task<Dictionary<int, TaskEvaluator>> FindEvaluatorsAsync(
        string model,
        IEnumerable<int> versions,
        CancellationToken cancellationToken
    ) =>
        (await FindTasksAsync(model, versions, cancellationToken)).ToDictionary(
            task => task.Key,
            task => task.Value.Evaluator
        );

    /// <summary>Reads the windows of a given length that start at or after a time, oldest first.</summary>
    public async Task<(
        List<QualityWindow> Windows,
        Dictionary<int, TaskEvaluator> Evaluators
    )> ReadWindowsAsync(string model, long from, int seconds, CancellationToken cancellationToken)
    {
        var windows = await store.ReadAsync(model, from, seconds, cancellationToken);
        var evaluators = await FindEvaluatorsAsync(
            model,
            windows.Select(window => window.Version),
            cancellationToken
        );
        return ([.. windows.Where(window => evaluators.ContainsKey(window.Version))], evaluators);
    }

    /// <summary>Reads the retained windows in which the predictions were made, oldest first.</summary>
    public async Task<(
        List<QualityWindow> Windows,
        Dictionary<int, LiveTask> Tasks
    )> ReadByPredictionAsync(
        string model,
        ServingPolicy serving,
        QualityPolicy quality,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var windows = await store.ReadByPredictionAsync(
            model,
            QualityClock.OldestByPrediction(serving, quality, now),
            quality.WindowSeconds,
            cancellationToken
        );
        var tasks = await FindTasksAsync(
            model,
            windows.Select(window => window.Version),
            cancellationToken
        );
        return ([.. windows.Where(window => tasks.ContainsKey(window.Version))], tasks);
    }

    /// <summary>Reads the quality of a canary's two versions in each step.</summary>
    /// <param name="metric">Null for the task's main metric.</param>
    public async Task<List<StepEvidence>> ReadStepsAsync(
        string model,
        long experiment,
        CanaryStatus canary,
        string? metric,
        CancellationToken cancellationToken
    )
    {
        List<StepEvidence> evidence = [];
        foreach (
            var step in (await store.ReadStepsAsync(model, experiment, cancellationToken)).GroupBy(
                each => each.Step
            )
        )
        {
            var arms = await ToArmsAsync(
                model,
                step.ToDictionary(each => each.Version, each => each.Sums),
                metric,
                cancellationToken
            );
            evidence.AddRange(
                arms.Where(arm => arm.Key == canary.Stable || arm.Key == canary.Candidate)
                    .Select(arm => new StepEvidence(
                        step.Key,
                        arm.Key == canary.Candidate,
                        default,
                        arm.Value
                    ))
            );
        }
        return evidence;
    }

    /// <summary>Reads each version's quality in an experiment.</summary>
    /// <param name="metric">Null for the task's main metric.</param>
    public async Task<Dictionary<int, ArmQuality>> ReadExperimentAsync(
        string model,
        long experiment,
        string? metric,
        CancellationToken cancellationToken
    ) =>
        await ToArmsAsync(
            model,
            await store.ReadExperimentAsync(model, experiment, cancellationToken),
            metric,
            cancellationToken
        );

    /// <summary>Reads the quality of a canary's two versions in all retained windows, whatever the experiment.</summary>
    public async Task<Dictionary<int, ArmQuality>> ReadRecentAsync(
        string model,
        ServingPolicy serving,
        CanaryStatus canary,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (QualityPolicies.Of(serving) is not { } policy)
            return [];

        var windows = await store.ReadAsync(
            model,
            QualityClock.Oldest(policy, now),
            policy.WindowSeconds,
            cancellationToken
        );
        var sums = windows
            .Where(window => window.Version == canary.Stable || window.Version == canary.Candidate)
            .GroupBy(window => window.Version, window => window.Tally)
            .ToDictionary(version => version.Key, QualityMeasures.Sum);
        return await ToArmsAsync(
            model,
            sums,
            serving.Traffic?.Canary?.QualityMetric,
            cancellationToken
        );
    }

    /// <inheritdoc/>
    public void DropCached() => _tasks.Clear();

    private async Task<Dictionary<int, ArmQuality>> ToArmsAsync(
        string model,
        IReadOnlyDictionary<int, MetricSums> sums,
        string? metric,
        CancellationToken cancellationToken
    )
    {
        Dictionary<int, ArmQuality> arms = [];
        foreach (
            var (version, evaluator) in await FindEvaluatorsAsync(
                model,
                sums.Keys,
                cancellationToken
            )
        )
        {
            var name = metric
                ?? (evaluator.ChooseMetric([.. sums.Values]) ?? evaluator.Primary).Name;
            arms[version] = QualityMeasures.OfArm(evaluator, sums[version], name);
        }
        return arms;
    }
}
