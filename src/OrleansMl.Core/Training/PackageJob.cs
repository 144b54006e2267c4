using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Training;

/// <summary>The derivation of a federated job's device files, which a worker runs instead of a training.</summary>
/// <param name="Tuning">The job's keys that say what is trained, as JSON; null if it has none.</param>
/// <param name="Seed">The seed of new heads and adapters.</param>
/// <param name="Folder">The folder that receives the files, each named by its hash, and <see cref="ResultFile"/>.</param>
public sealed record PackageJob(string? Tuning, long Seed, string Folder)
{
    /// <summary>The name of the JSON file that describes the others.</summary>
    public const string ResultFile = "package.json";

    /// <summary>Stands in for the devices' examples, which the cluster never sees.</summary>
    public static DatasetManifest NoDataset { get; } =
        new()
        {
            Id = new DatasetVersionId("examples", 1),
            Schema = [],
            Shards = [],
            Splits = new SplitPolicy(),
            Statistics = [],
            Rows = 0,
            Bytes = 0,
        };
}
