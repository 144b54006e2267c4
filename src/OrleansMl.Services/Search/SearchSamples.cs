using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Validation;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Services.Search;

/// <summary>
/// Stores the sample of a search, so that no trial reads the whole table. Nothing refers to the file: it lives as long as the attempt,
/// leaves no copy of the rows behind, and a resumed search writes the same one again.
/// </summary>
public sealed class SearchSamples(
    IGrainFactory grains,
    BlockingRowReader reader,
    IDatasetShards shards
)
{
    /// <summary>Returns null if the search needs no sample.</summary>
    /// <param name="report">Receives the number of rows that were read, and of all rows.</param>
    internal async Task<TrialSample?> StoreAsync(
        SearchState state,
        NamedSpace space,
        Func<long, long, Task> report,
        CancellationToken cancellationToken
    )
    {
        if (state is not { SampleRows: { } maxRows, Configuration.Length: 0 })
            return null;

        var dataset = await SearchRows.GetAsync(grains, state, cancellationToken);
        var sampler = new FoldSampler(SearchSubject.ConfigOf(space.Space), dataset, columns =>
            reader.Read(dataset, columns, cancellationToken)
        );
        var sample = await DedicatedThread.RunAsync(() => sampler.Draw(maxRows), cancellationToken);

        var shard = await shards.StoreAsync(
            dataset.Schema,
            ReadRows(dataset, sample.Positions, report, cancellationToken),
            cancellationToken
        );
        return new TrialSample(shard, sample.RowsBySplit);
    }

    private static DatasetBatch Join(List<DatasetBatch> parts) =>
        new(
            parts.Sum(part => part.Rows),
            [.. parts.SelectMany(part => part.Splits)],
            [
                .. parts[0]
                    .Columns.Select(
                        (_, i) => ColumnBatch.Join(parts.ConvertAll(part => part.Columns[i]))
                    ),
            ]
        );

    /// <summary>Streams the sampled rows in batches about as large as the dataset's.</summary>
    private IEnumerable<DatasetBatch> ReadRows(
        DatasetManifest dataset,
        long[] positions,
        Func<long, long, Task> report,
        CancellationToken cancellationToken
    )
    {
        List<DatasetBatch> parts = [];
        var first = 0L;
        var next = 0;
        var yielded = 0;
        foreach (
            var batch in reader.Read(
                dataset,
                [.. dataset.Schema.Select(column => column.Name)],
                cancellationToken
            )
        )
        {
            var isSampled = new bool[batch.Rows];
            for (; next < positions.Length && positions[next] < first + batch.Rows; next++)
                isSampled[positions[next] - first] = true;
            parts.Add(BatchRows.Where(batch, dataset.Schema, row => isSampled[row]));
            first += batch.Rows;
            report(first, dataset.Rows).GetAwaiter().GetResult();
            if (2 * (next - yielded) <= batch.Rows)
                continue;

            yield return Join(parts);
            parts.Clear();
            yielded = next;
        }

        if (next > yielded)
            yield return Join(parts);
    }
}
