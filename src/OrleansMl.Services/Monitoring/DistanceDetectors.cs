using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Descriptors;
using OrleansMl.Core.Monitoring.Distance;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Monitoring;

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
            var rows = await SampleAsync(plan, cancellationToken);
            return await DedicatedThread.RunAsync(
                () => new DistanceDetector(plan, rows.Reference, rows.HeldOut),
                cancellationToken
            );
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
            if (plan.IsImage)
                return DescriptorReference.OfImages(
                    plan,
                    await DescribeImagesAsync(plan, cancellationToken)
                );

            var texts = await SampleAsync(plan, cancellationToken);
            return await DedicatedThread.RunAsync(
                () => DescriptorReference.OfTexts(plan, texts),
                cancellationToken
            );
        }
        catch (Exception error) when (error is InvalidInputException or ArtifactNotFoundException)
        {
            return DescriptorReference.Unreadable(plan, error.Message);
        }
    }

    /// <summary>Returns the rows that a detector is fitted on.</summary>
    public async Task<DistanceRows> SampleAsync(
        DistancePlan plan,
        CancellationToken cancellationToken
    )
    {
        if (plan.Bundled is { } bundled)
            return await ReadBundledAsync(
                bundled,
                reference => reference.Rows,
                plan.SampleKey,
                cancellationToken
            );

        var sample = new DistanceSample(plan);
        foreach (var shard in sample.Shards)
        {
            using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            await DedicatedThread.RunAsync(() => Read(sample, file.Path), cancellationToken);
        }

        return sample.Rows;
    }

    /// <summary>Returns a sample of an input's reference texts or image hashes.</summary>
    public async Task<IReadOnlyList<string>> SampleAsync(
        DescriptorPlan plan,
        CancellationToken cancellationToken
    )
    {
        if (plan.Bundled is { } bundled)
            return await ReadBundledAsync(
                bundled,
                reference => reference.Texts,
                plan.Key,
                cancellationToken
            );

        var sample = new DescriptorSample(plan);
        foreach (var shard in sample.Shards())
        {
            using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            await DedicatedThread.RunAsync(
                () => sample.Add(shards.ReadRows(file.Path, [plan.Column], 0, long.MaxValue)),
                cancellationToken
            );
        }
        return sample.Values();
    }

    /// <summary>Returns the descriptors of a sample of an input's reference images.</summary>
    public async Task<IReadOnlyList<double[]>> DescribeImagesAsync(
        DescriptorPlan plan,
        CancellationToken cancellationToken
    )
    {
        if (plan.Bundled is { } bundled)
            return await ReadBundledAsync(
                bundled,
                reference => reference.Images,
                plan.Key,
                cancellationToken
            );

        var sample = await SampleAsync(plan, cancellationToken);
        List<double[]> rows = [];
        foreach (var hashes in sample.Chunk(ImagesPerFetch))
        {
            using var images = await DatasetImages.OpenAsync(
                artifacts,
                plan.Dataset,
                hashes,
                cancellationToken
            );
            rows.AddRange(
                await DedicatedThread.RunAsync(
                    () => Array.ConvertAll(hashes, hash => ImageDescriptors.Of(images.Read(hash))),
                    cancellationToken
                )
            );
        }
        return rows;
    }

    private async Task<T> ReadBundledAsync<T>(
        ArtifactId file,
        Func<BundledReference, IDictionary<string, T>> samples,
        string key,
        CancellationToken cancellationToken
    ) =>
        samples(await BundledReference.ReadAsync(artifacts, file, cancellationToken))
            .TryGetValue(key, out var sample)
            ? sample
            : throw new InvalidInputException(
                "The model's bundle has no rows to compare with. Set watch.reference to a dataset of this cluster."
            );

    private DistanceSample Read(DistanceSample sample, string path)
    {
        foreach (var batch in shards.ReadRows(path, sample.Columns, 0, long.MaxValue))
            sample.Add(batch);
        return sample;
    }
}
