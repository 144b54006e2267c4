using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;

namespace OrleansMl.Services.Datasets;

/// <summary>A stored shard on its way into a new dataset version.</summary>
/// <param name="Schema">The shard's columns.</param>
internal sealed record ShardPart(DatasetShard Shard, IReadOnlyList<DatasetColumn> Schema)
{
    /// <summary>Changes the rows, which already have the new version's columns; null to keep them.</summary>
    public Func<DatasetBatch, DatasetBatch>? Change { get; init; }

    /// <summary>The new version's name for each of the shard's columns that has another there.</summary>
    public IReadOnlyDictionary<string, string>? Renames { get; init; }

    /// <summary>Selects the shard's rows by the version that added them.</summary>
    public Func<int, bool> Includes { get; private init; } = _ => true;

    public long Rows =>
        Shard.GetRuns().Where(run => Includes(run.SinceVersion)).Sum(run => run.Rows);

    public static IEnumerable<ShardPart> Of(DatasetManifest? dataset) =>
        dataset?.Shards.Select(shard => new ShardPart(shard, dataset.Schema)) ?? [];

    /// <summary>Divides a dataset into the rows that some versions added, and the others. A merged shard can be in both.</summary>
    public static (List<ShardPart> Selected, List<ShardPart> Others) Divide(
        DatasetManifest? dataset,
        Func<int, bool> selects
    )
    {
        return (Filter(selects), Filter(version => !selects(version)));

        List<ShardPart> Filter(Func<int, bool> includes) =>
            [
                .. Of(dataset)
                    .Select(part => part with { Includes = includes })
                    .Where(part => part.Rows > 0),
            ];
    }

    /// <summary>Returns the shard's columns that the new version has too.</summary>
    public List<DatasetColumn> FindShared(IReadOnlyList<DatasetColumn> schema) =>
        [
            .. Schema.IntersectBy(schema.Select(column => column.Name), column =>
                Rename(column).Name
            ),
        ];

    public DatasetColumn Rename(DatasetColumn column) =>
        Renames?.GetValueOrDefault(column.Name) is { } name ? column with { Name = name } : column;

    /// <summary>Returns the included rows among the shard's batches, each with the version that added it.</summary>
    public IEnumerable<(DatasetBatch Batch, int Version)> Select(IEnumerable<DatasetBatch> batches)
    {
        var runs = Shard.GetRuns();
        return Shard
            .CutAtRuns(batches)
            .Select(cut => (cut.Batch, Version: runs[cut.Run].SinceVersion))
            .Where(cut => Includes(cut.Version));
    }
}
