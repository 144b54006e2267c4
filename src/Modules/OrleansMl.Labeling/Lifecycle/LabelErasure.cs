using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Labeling.Manual.Ledger;
using OrleansMl.Labeling.Votes;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Erasure;
using OrleansMl.Services.Erasure.Datasets;
using OrleansMl.Services.Operations;

namespace OrleansMl.Labeling.Lifecycle;

/// <summary>
/// Removes the manual labels and cached votes of erased rows. Labels are stored by a hash of the row, so this precedes the rewrite.
/// </summary>
internal sealed class LabelErasure(
    IDatabaseSearch database,
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    IDatasetShards shards,
    ILabelLog log,
    VoteCache votes
) : IRowErasure
{
    private readonly HashSet<(string Labeling, ArtifactId Shard)> _done = [];

    public async Task RunAsync(
        ErasureAttempt attempt,
        DatasetManifest version,
        HashSet<long> positions,
        CancellationToken cancellationToken
    )
    {
        foreach (
            var name in (await database.ListKeysAsync("labeling", cancellationToken)).Where(
                attempt.Includes
            )
        )
        {
            if (
                await grains.GetGrain<ILabelingGrain>(name).GetAsync(null, cancellationToken)
                    is not { } labeling
                || DatasetReference.Parse(labeling.Dataset).Name != version.Id.Name
            )
                continue;
            if (!attempt.IsReadOnly)
                await votes.ClearAsync(name, cancellationToken);

            var rows = await FindRowsAsync(
                labeling,
                version,
                attempt.ValuesInRows(version.Id.Name),
                positions,
                cancellationToken
            );
            if (rows.Count == 0)
                continue;

            var history = await log.ReadAsync(name, 0, long.MaxValue, cancellationToken);
            var labels = await DedicatedThread.RunAsync(
                () => history.SelectMany(LabelEdits.Decode).Count(edit => rows.Contains(edit.Row)),
                cancellationToken
            );
            if (labels > 0)
                await attempt.EraseAsync(
                    new(
                        "labels",
                        name,
                        $"{Plurals.Count(labels, "manual label")} of rows in {version.Id}"
                    ),
                    () => log.EraseAsync(name, rows, cancellationToken)
                );
        }
    }

    private async Task<HashSet<RowId>> FindRowsAsync(
        LabelingSnapshot labeling,
        DatasetManifest version,
        ErasedValues values,
        HashSet<long> positions,
        CancellationToken cancellationToken
    )
    {
        var schema = version.Schema.ToList();
        var key = labeling
            .Key.Select(name => schema.FindIndex(column => column.Name == name))
            .ToList();
        HashSet<RowId> rows = [];
        if (key.Contains(-1))
            return rows;

        var eraser = new RowEraser(values, schema);
        var first = 0L;
        foreach (var shard in version.Shards)
        {
            if (_done.Add((labeling.Name, shard.Artifact)) || positions.Count > 0)
                await shards.ReadAsync(artifacts, shard, schema, Add, cancellationToken);
            else
                first += shard.Rows;
        }
        return rows;

        void Add(DatasetBatch batch)
        {
            var erased = eraser.FindRows(batch);
            rows.UnionWith(
                RowId
                    .Of(
                        key.ConvertAll(i => schema[i]),
                        key.ConvertAll(i => batch.Columns[i]),
                        batch.Rows
                    )
                    .Where((_, row) => erased[row] || positions.Contains(first + row))
            );
            first += batch.Rows;
        }
    }
}
