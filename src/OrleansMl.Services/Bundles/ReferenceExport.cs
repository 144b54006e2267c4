using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Privacy;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Bundles;

/// <summary>Captures what monitoring, explanations and file scoring read from a version's datasets, without any row.</summary>
public sealed class ReferenceExport(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    IDatasetShards shards
)
{
    private readonly DistanceDetectors _samples = new(artifacts, shards);

    /// <summary>Returns a <see cref="BundledReference"/> as JSON, or null if nothing is known about the version's data.</summary>
    /// <param name="policy">The model's monitoring settings.</param>
    /// <param name="mayRead">Whether the caller may read a dataset.</param>
    /// <param name="notes">Receives what is missing.</param>
    public async Task<byte[]?> CaptureAsync(
        ModelVersionSnapshot version,
        WatchPolicy policy,
        Func<string, bool> mayRead,
        ICollection<string> notes,
        CancellationToken cancellationToken
    )
    {
        var lineage = version.Lineage;
        var imported = lineage.Bundle?.Reference is { } file
            ? await BundledReference.ReadAsync(artifacts, file, cancellationToken)
            : new BundledReference();

        // The bundle of an earlier release may have brought rows.
        var reference = new BundledReference
        {
            Training = imported.Training,
            Drift = imported.Drift is { } drift
                ? BundledReference.Reduce(drift, version, policy)
                : null,
            Images = imported.Images.ToDictionary(
                each => each.Key,
                each => (IReadOnlyList<double[]>)Unlink(each.Value)
            ),
        };
        if (await FindAsync(lineage.Data?.Source ?? lineage.Dataset) is { } training)
            reference = reference with
            {
                Training = BundledReference.Reduce(training, version, policy) with
                {
                    Statistics = [],
                },
            };

        if ((policy.Reference ?? lineage.Dataset) is { } id)
        {
            reference = new BundledReference { Training = reference.Training };
            if (await FindAsync(id) is { } dataset)
            {
                reference = reference with
                {
                    Drift = BundledReference.Reduce(dataset, version, policy),
                };
                await AddImagesAsync(
                    reference,
                    ProfileBuilder.Build(version, dataset, policy),
                    notes,
                    cancellationToken
                );
            }
            else
                notes.Add(
                    $"{version.Id} has no drift reference, because {id} is private or under its privacy guarantee, deleted, or not readable with the exporting key. Set watch.reference to monitor drift."
                );
        }

        return reference is { Training: null, Drift: null }
            ? null
            : JsonSerializer.SerializeToUtf8Bytes(reference, ContractsJson.Options);

        async Task<DatasetManifest?> FindAsync(DatasetVersionId? wanted) =>
            wanted is { } known
            && !lineage.Protects(known)
            && mayRead(known.Name)
            && await grains
                .GetGrain<IDatasetGrain>(known.Name)
                .DescribeVersionAsync(known.Version, cancellationToken)
                is { Policy: null } manifest
                ? manifest
                : null;
    }

    /// <summary>Keeps the distribution of each descriptor, but not which values belong to one image.</summary>
    private static double[][] Unlink(IReadOnlyList<double[]> images)
    {
        var rows = images.Select(image => new double[image.Length]).ToArray();
        for (var descriptor = 0; rows.Length > 0 && descriptor < rows[0].Length; descriptor++)
        {
            foreach (var (row, value) in images.Select(image => image[descriptor]).Order().Index())
                rows[row][descriptor] = value;
        }
        return rows;
    }

    private async Task AddImagesAsync(
        BundledReference reference,
        VersionProfile profile,
        ICollection<string> notes,
        CancellationToken cancellationToken
    )
    {
        if (profile.Distance is not null || profile.Descriptors.Any(plan => !plan.IsImage))
            notes.Add(
                $"The drift of texts and out-of-distribution rows are measured against rows, which the bundle of {profile.Version} does not hold. Set watch.reference to a dataset of this cluster to measure them."
            );

        foreach (var plan in profile.Descriptors.Where(plan => plan.IsImage))
        {
            try
            {
                reference.Images[plan.Key] = Unlink(
                    await _samples.DescribeImagesAsync(plan, cancellationToken)
                );
            }
            catch (InvalidInputException error)
            {
                notes.Add(
                    $"The drift reference of {profile.Version} is incomplete: {error.Message}"
                );
            }
        }
    }
}
