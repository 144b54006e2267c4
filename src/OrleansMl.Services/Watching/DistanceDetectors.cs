using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Watching.Distance;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Watching;

/// <summary>Fits detectors of out-of-distribution rows on a sample of their reference dataset.</summary>
internal sealed class DistanceDetectors(ILocalArtifacts artifacts, IDatasetShards shards)
{
    /// <summary>Fits a detector. If the dataset can never be used, the detector scores nothing and reports why.</summary>
    public async Task<DistanceDetector> FitAsync(
        DistancePlan plan,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var sample = new DistanceSample(plan);
            foreach (var shard in sample.Shards)
            {
                using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
                await ScoringCalls.OffPoolAsync(() => Read(sample, file.Path), cancellationToken);
            }
            return await ScoringCalls.OffPoolAsync(sample.Fit, cancellationToken);
        }
        catch (Exception error) when (error is InvalidInputException or ArtifactNotFoundException)
        {
            return new DistanceDetector($"{plan.Dataset.Id} cannot be read. {error.Message}");
        }
    }

    private DistanceSample Read(DistanceSample sample, string path)
    {
        foreach (var batch in shards.ReadRows(path, sample.Columns, 0, long.MaxValue))
            sample.Add(batch);
        return sample;
    }
}
