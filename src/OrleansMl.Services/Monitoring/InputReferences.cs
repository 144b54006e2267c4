using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Monitoring.FirstTraffic;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Services.Features;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Monitoring;

/// <summary>Reads the reference rows of a version, and estimates what a fault does to its predictions. Thread-safe.</summary>
internal sealed class InputReferences(
    IGrainFactory grains,
    QualityReader tasks,
    Lazy<ScoringCalls> calls,
    TimeProvider time,
    ILocalArtifacts? artifacts = null,
    IDatasetShards? shards = null
)
{
    // The model's monitor waits meanwhile.
    private static readonly TimeSpan EstimateTimeout = TimeSpan.FromSeconds(10);

    /// <exception cref="InvalidInputException">The dataset can never be read.</exception>
    public async Task<InputReference> ReadAsync(
        SamplePlan plan,
        CancellationToken cancellationToken
    )
    {
        if (artifacts is null || shards is null)
            throw new InvalidInputException("This silo has no artifact store.");

        var history = new InputHistory(plan, plan.Dataset!);
        foreach (var (shard, skip, take) in history.ListRanges())
        {
            using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            var batches = await DedicatedThread.RunAsync(
                () => shards.ReadRows(file.Path, history.Columns, skip, take).ToList(),
                cancellationToken
            );
            batches.ForEach(history.Add);
        }

        var (detector, probe) = await DedicatedThread.RunAsync(history.Build, cancellationToken);
        return new(detector, probe);
    }

    /// <summary>Learns from a history of requests; null while there is nothing to compare with.</summary>
    public static InputReference? Learn(SamplePlan plan, TrafficHistory history)
    {
        if (TrafficReference.Of(plan, history) is not { } traffic)
            return null;

        var (detector, probe) = traffic.Build();
        return new(detector, probe) { Traffic = traffic };
    }

    /// <summary>Predicts the probe's rows with and without a fault; null if the version cannot do that now.</summary>
    public async Task<EstimatedEffect?> EstimateAsync(
        ModelVersionId version,
        EffectProbe probe,
        Incident fault,
        CancellationToken cancellationToken
    )
    {
        if (
            !(
                await tasks.FindTasksAsync(version.Name, [version.Version], cancellationToken)
            ).TryGetValue(version.Version, out var task)
        )
            return null;

        using var timeout = new CancellationTokenSource(EstimateTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            timeout.Token,
            cancellationToken
        );
        try
        {
            var sound = await PredictAsync(task, probe, null, either.Token);
            var faulty = await PredictAsync(task, probe, fault, either.Token);
            return EstimatedEffect.Of(
                task,
                [
                    .. sound
                        .Where(row => faulty.ContainsKey(row.Key))
                        .Select(row => (row.Value, faulty[row.Key])),
                ]
            );
        }
        catch (Exception error)
            when (!cancellationToken.IsCancellationRequested
                && (error is InvalidInputException || WriteFailures.IsTemporary(error))
            )
        {
            return null;
        }
    }

    /// <summary>Returns the time of the newest row of a feature view, given as <c>name@version</c>; null if it is unknown.</summary>
    public async Task<DateTimeOffset?> FindNewestRowAsync(string view)
    {
        var snapshot = await grains
            .GetGrain<IFeatureSnapshotGrain>(IFeatureSnapshotGrain.Key)
            .GetAsync();

        // A view of a topic also serves events that are newer than its file.
        return snapshot
            .Views.FirstOrDefault(each => each.Id == view && each.Topic is null)
            ?.Facts?.Newest;
    }

    private async Task<Dictionary<int, PredictedValue>> PredictAsync(
        LiveTask task,
        EffectProbe probe,
        Incident? fault,
        CancellationToken cancellationToken
    )
    {
        var batch = await calls
            .Value.WithoutMonitoring()
            .ScoreAsync(task.Version, probe.ToInputs(fault), hasScored: false, cancellationToken);
        return batch.Rows.Length == 0
            ? []
            : batch.Rows.Zip(task.Evaluator.Decode(batch.Outputs)).ToDictionary();
    }
}
