using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Privacy;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Bundles;

/// <summary>Captures what monitoring, explanations and file scoring read from a version's datasets.</summary>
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
    /// <param name="notes">Receives what is missing, and which rows are included.</param>
    public async Task<byte[]?> CaptureAsync(
        ModelVersionSnapshot version,
        WatchPolicy policy,
        Func<string, bool> mayRead,
        ICollection<string> notes,
        CancellationToken cancellationToken
    )
    {
        var lineage = version.Lineage;
        var reference = lineage.Bundle?.Reference is { } file
            ? await BundledReference.ReadAsync(artifacts, file, cancellationToken)
            : new BundledReference();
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
                await AddSamplesAsync(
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
            : Serialize(reference, version.Id, notes);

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

    private async Task AddSamplesAsync(
        BundledReference reference,
        VersionProfile profile,
        ICollection<string> notes,
        CancellationToken cancellationToken
    )
    {
        foreach (var plan in profile.Descriptors)
        {
            if (plan.IsImage)
                await AddAsync(
                    reference.Images,
                    plan.Key,
                    _samples.DescribeImagesAsync(plan, cancellationToken)
                );
            else
                await AddAsync(
                    reference.Texts,
                    plan.Key,
                    _samples.SampleAsync(plan, cancellationToken)
                );
        }

        if (profile.Distance is { } distance)
            await AddAsync(
                reference.Rows,
                distance.SampleKey,
                _samples.SampleAsync(distance, cancellationToken)
            );

        async Task AddAsync<T>(IDictionary<string, T> samples, string key, Task<T> sample)
        {
            try
            {
                samples[key] = await sample;
            }
            catch (InvalidInputException error)
            {
                notes.Add(
                    $"The drift reference of {profile.Version} is incomplete: {error.Message}"
                );
            }
        }
    }

    private static byte[] Serialize(
        BundledReference reference,
        ModelVersionId version,
        ICollection<string> notes
    )
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(reference, ContractsJson.Options);
        if (json.Length > BundleManifest.MaxJsonBytes)
        {
            notes.Add(
                $"The reference rows of {version} exceed {BundleManifest.MaxJsonBytes >> 20} MiB and were left out. Set watch.reference to detect text drift and out-of-distribution rows."
            );
            reference.Texts.Clear();
            reference.Rows.Clear();
            return JsonSerializer.SerializeToUtf8Bytes(reference, ContractsJson.Options);
        }

        if (reference.Texts.Count + reference.Rows.Count > 0)
            notes.Add(
                $"The drift reference of {version} contains a sample of the inputs in {reference.Drift?.Id}."
            );
        return json;
    }
}
