using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Monitoring.Distance;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring;

/// <summary>What a version from a model bundle knows about its data, in place of the datasets of its original cluster.</summary>
public sealed record BundledReference
{
    /// <summary>The units and parsing options of the training data; null if they are unknown.</summary>
    public DatasetManifest? Training { get; init; }

    /// <summary>The statistics that requests are compared with; null if there are none.</summary>
    public DatasetManifest? Drift { get; init; }

    /// <summary>The sampled texts of tokenized inputs, by descriptor plan. Only bundles of earlier releases have them.</summary>
    public IDictionary<string, IReadOnlyList<string>> Texts { get; init; } =
        new Dictionary<string, IReadOnlyList<string>>();

    /// <summary>The descriptors of sampled images, by descriptor plan. Each descriptor is sorted on its own.</summary>
    public IDictionary<string, IReadOnlyList<double[]>> Images { get; init; } =
        new Dictionary<string, IReadOnlyList<double[]>>();

    /// <summary>The rows of the out-of-distribution detector, by its plan's sample key. Only bundles of earlier releases have them.</summary>
    public IDictionary<string, DistanceRows> Rows { get; init; } =
        new Dictionary<string, DistanceRows>();

    /// <summary>Reads a stored reference.</summary>
    public static async Task<BundledReference> ReadAsync(
        ILocalArtifacts? artifacts,
        ArtifactId id,
        CancellationToken cancellationToken
    )
    {
        if (artifacts is null)
            throw new UnavailableException(
                "The drift reference of a bundled model cannot be read, because this silo has no artifact store."
            );

        using var lease = await artifacts.AcquireAsync(id, cancellationToken);
        await using var json = lease.OpenRead();
        return (
            await JsonSerializer.DeserializeAsync<BundledReference>(
                json,
                ContractsJson.Options,
                cancellationToken
            )
        )!;
    }

    /// <summary>Reduces a manifest to what a version needs. The statistics of unused columns, such as customer IDs, must not leave the cluster, nor the values of single rows.</summary>
    public static DatasetManifest Reduce(
        DatasetManifest dataset,
        ModelVersionSnapshot version,
        WatchPolicy policy
    )
    {
        var signature = PackedInputs.Expand(version.Signature);
        var columns = new ReferenceColumns(version, dataset, policy);
        var used = signature
            .Inputs.Concat(signature.Outputs)
            .ToLookup(tensor => columns.Find(tensor.Name)?.Column.Name);

        return new DatasetManifest
        {
            Id = dataset.Id,
            Schema = dataset.Schema,
            Shards = [],
            Splits = new SplitPolicy(),
            Statistics =
            [
                .. dataset.Statistics.Select(split =>
                    split with
                    {
                        Columns =
                        [
                            .. split
                                .Columns.Where(column => used.Contains(column.Column))
                                .Select(column =>
                                    PortableStatistics.Of(
                                        column,
                                        used[column.Column].SelectMany(tensor => tensor.Values)
                                    )
                                ),
                        ],
                    }
                ),
            ],
            Rows = dataset.Rows,
            Bytes = 0,
            CreatedAt = dataset.CreatedAt,
            Form = dataset.Form,
        };
    }
}
