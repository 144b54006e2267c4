using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Watching.Descriptors;
using OrleansMl.Core.Watching.Distance;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Watching;

/// <summary>Fits detectors of out-of-distribution rows, and the references of descriptors, on a sample of their reference dataset.</summary>
internal sealed class DistanceDetectors(ILocalArtifacts artifacts, IDatasetShards shards)
{
    // Limits how many image packs are held on the local disk at once.
    private const int ImagesPerFetch = 25;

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

    /// <summary>Fits the reference of an image or text input. If the dataset can never be used, the reference reports why.</summary>
    public async Task<DescriptorReference> FitAsync(
        DescriptorPlan plan,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var sample = new DescriptorSample(plan);
            foreach (var shard in sample.Shards())
            {
                using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
                await ScoringCalls.OffPoolAsync(
                    () => sample.Add(shards.ReadRows(file.Path, [plan.Column], 0, long.MaxValue)),
                    cancellationToken
                );
            }
            if (!plan.IsImage)
                return await ScoringCalls.OffPoolAsync(
                    () => DescriptorReference.OfTexts(plan, sample.Values()),
                    cancellationToken
                );

            List<double[]> rows = [];
            foreach (var hashes in sample.Values().Chunk(ImagesPerFetch))
            {
                using var images = await DatasetImages.OpenAsync(
                    artifacts,
                    plan.Dataset,
                    hashes,
                    cancellationToken
                );
                rows.AddRange(
                    await ScoringCalls.OffPoolAsync(
                        () =>
                            Array.ConvertAll(
                                hashes,
                                hash => ImageDescriptors.Of(images.Read(hash))
                            ),
                        cancellationToken
                    )
                );
            }
            return DescriptorReference.OfImages(plan, rows);
        }
        catch (Exception error) when (error is InvalidInputException or ArtifactNotFoundException)
        {
            return DescriptorReference.Unreadable(plan, error.Message);
        }
    }

    private DistanceSample Read(DistanceSample sample, string path)
    {
        foreach (var batch in shards.ReadRows(path, sample.Columns, 0, long.MaxValue))
            sample.Add(batch);
        return sample;
    }
}
