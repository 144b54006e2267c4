using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Operations;
using OrleansMl.Labeling.Documents;

namespace OrleansMl.Labeling.Votes;

/// <summary>Reads the datasets of labelings.</summary>
public sealed class LabelingRowReader(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    IDatasetShards shards
)
{
    /// <summary>Reads the known labels and splits of all rows, and optionally their IDs.</summary>
    /// <exception cref="InvalidInputException">A known label is not a class.</exception>
    public async Task<LabelingRows> ReadAsync(
        ResolvedLabeling resolved,
        bool withIds,
        CancellationToken cancellationToken
    )
    {
        var labeling = resolved.Labeling;
        var dataset = resolved.Dataset;
        var classes = new LabelClasses(labeling.Classes);
        var rows = new LabelingRows(
            withIds ? new RowId[dataset.Rows] : null,
            new short[dataset.Rows],
            new byte[dataset.Rows]
        );
        Array.Fill(rows.Known, LabelClasses.None);

        DatasetColumn[] key = withIds ? [.. labeling.Key.Select(Find)] : [];
        DatasetColumn[] known = labeling.KnownLabels is { } name ? [Find(name)] : [];
        await ScanAsync(
            dataset,
            [.. key, .. known],
            (batch, first) =>
            {
                batch.Splits.AsSpan(0, batch.Rows).CopyTo(rows.Splits.AsSpan(first));
                if (rows.Ids is { } ids)
                    RowId.Of(key, batch.Columns, batch.Rows).CopyTo(ids, first);
                if (known is [var column])
                    classes.Convert(
                        column,
                        batch.Columns[^1],
                        none: null,
                        rows.Known.AsSpan(first, batch.Rows)
                    );
            },
            cancellationToken
        );
        return rows;

        DatasetColumn Find(string wanted) => dataset.Schema.First(column => column.Name == wanted);
    }

    /// <summary>Finds a dataset version.</summary>
    /// <exception cref="NotFoundException">It does not exist.</exception>
    public async Task<DatasetManifest> FindAsync(
        DatasetReference dataset,
        int? pinned,
        CancellationToken cancellationToken
    ) =>
        await grains
            .GetGrain<IDatasetGrain>(dataset.Name)
            .GetVersionAsync(pinned ?? dataset.Version, cancellationToken)
        ?? throw new NotFoundException($"Dataset {dataset} was not found. Import it first.");

    /// <summary>Passes each batch of a dataset version, with the position of its first row, to a callback on a dedicated thread.</summary>
    internal async Task ScanAsync(
        DatasetManifest dataset,
        IReadOnlyList<DatasetColumn> columns,
        Action<DatasetBatch, int> read,
        CancellationToken cancellationToken
    )
    {
        var before = 0;
        foreach (var shard in dataset.Shards)
        {
            var start = before;
            await ScanAsync(
                shard,
                columns,
                (batch, first) => read(batch, start + first),
                cancellationToken
            );
            before += (int)shard.Rows;
        }
    }

    /// <summary>Passes each batch of a shard, with the position of its first row in the shard, to a callback on a dedicated thread.</summary>
    internal async Task ScanAsync(
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> columns,
        Action<DatasetBatch, int> read,
        CancellationToken cancellationToken
    )
    {
        using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
        await DedicatedThread.RunAsync(
            () =>
            {
                var first = 0;
                foreach (var batch in shards.ReadRows(file.Path, columns, 0, shard.Rows))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    read(batch, first);
                    first += batch.Rows;
                }
                return first;
            },
            cancellationToken
        );
    }
}
