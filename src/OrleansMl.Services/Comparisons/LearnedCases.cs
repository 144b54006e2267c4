using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Updates.Values;

namespace OrleansMl.Services.Comparisons;

/// <summary>
/// Recognizes, by the key of continuous training, the rows of another dataset that a version has learned as outcomes. A later export of
/// the application's table has the same cases, on which that version would beat any new training.
/// </summary>
internal sealed class LearnedCases(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    IDatasetShards shards
)
{
    /// <summary>Fewer new cases would show less than a biased comparison together with the versions' own scores.</summary>
    private const int MinRows = 30;

    /// <summary>Returns the rows without those cases; the same rows if the cases are unknown, or too few others remain.</summary>
    public async Task<ComparedRows> ExcludeAsync(
        ComparedRows chosen,
        IEnumerable<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        var learners = models
            .Where(model => model.Lineage.Dataset?.Name == RetrainingNames.Dataset(model.Id.Name))
            .ToList();
        if (
            !chosen.ExcludesSeen
            || learners.Count == 0
            || OutcomeSource.FindColumns(dataset).Count > 0
        )
            return chosen;

        HashSet<long> excluded = [];
        foreach (var model in learners)
        {
            if (await FindAsync(chosen, model, dataset, cancellationToken) is not { } positions)
                return chosen;
            excluded.UnionWith(positions);
        }
        return chosen with { LearnedCases = excluded };
    }

    private async Task<IEnumerable<long>?> FindAsync(
        ComparedRows chosen,
        ModelVersionSnapshot model,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        var serving = await grains
            .GetGrain<IModelServingGrain>(model.Id.Name)
            .GetAsync(cancellationToken);
        if (FindColumn(dataset, serving.Policy.Retraining?.Key) is not { } key)
            return null;

        // The compared rows are fewer than the learned ones, so only their keys are held.
        List<(long Position, string? Key)> cases = [];
        await ReadAsync(dataset, key, chosen.Select, (at, text) => cases.Add((at, text)));
        var fresh = cases.Select(each => each.Key).ToHashSet();
        foreach (
            var id in new[]
            {
                model.Lineage.Dataset,
                model.Lineage.OpenRows,
            }.OfType<DatasetVersionId>()
        )
        {
            var rows = await grains
                .GetGrain<IDatasetGrain>(id.Name)
                .GetVersionAsync(id.Version, cancellationToken);
            if (rows is null || FindColumn(rows, key.Name) is not { } column)
                return null;

            var seen = SeenShards.Of(model.Lineage.Seen, rows);
            var runs = new RunIndex(rows.Shards);
            await ReadAsync(
                rows,
                column,
                (batch, first) =>
                    Array.FindAll(batch.RowsOf(null), row =>
                        seen?.Contains(runs.At(first + row), batch.Splits[row]) != false
                    ),
                (_, text) => fresh.Remove(text)
            );
        }

        // A row without a key is dropped if the version has learned such rows, because it may be any of them.
        var learned = cases.FindAll(each => !fresh.Contains(each.Key));
        return learned.Count == 0 || cases.Count - learned.Count >= MinRows
            ? learned.Select(each => each.Position)
            : null;

        async Task ReadAsync(
            DatasetManifest rows,
            DatasetColumn column,
            Func<DatasetBatch, long, int[]> select,
            Action<long, string?> take
        )
        {
            var first = 0L;
            foreach (var shard in rows.Shards)
            {
                using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
                using var batches = shards
                    .ReadRows(file.Path, [column], 0, long.MaxValue)
                    .GetEnumerator();
                while (await DedicatedThread.RunAsync(batches.MoveNext, cancellationToken))
                {
                    var batch = batches.Current;
                    foreach (var row in select(batch, first))
                        take(
                            first + row,
                            RowId.TextOf(column, batch.Columns[0], row) is { } text
                                ? ValueText.ToKey(text)
                                : null
                        );
                    first += batch.Rows;
                }
            }
        }
    }

    private static DatasetColumn? FindColumn(DatasetManifest rows, string? name) =>
        rows.Schema.FirstOrDefault(column => column.Name == name);
}
