using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Scoring;

/// <summary>Finds the keys of rejected rows by comparing a chunk's rows with its scores, since a job's notes locate only the first few.</summary>
internal sealed class RejectedKeys(
    IDatasetShards shards,
    ILocalArtifacts artifacts,
    IReadOnlyList<DatasetColumn> key,
    string? split
)
{
    public async IAsyncEnumerable<DatasetBatch> ReadAsync(
        IReadOnlyList<(FileRange Rows, JobChunk Chunk)> chunks,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        foreach (var (range, chunk) in chunks)
        {
            // Scores are in the order of their rows.
            var scores = chunk.Artifact is { } file
                ? await ReadAsync(file, 0, chunk.Rows, cancellationToken)
                : [];
            var scored = new Queue<(DatasetBatch Batch, int Row)>(
                scores.SelectMany(batch => batch.RowsOf(split: null).Select(row => (batch, row)))
            );
            foreach (
                var batch in await ReadAsync(range.File, range.Skip, range.Rows, cancellationToken)
            )
            {
                List<int> rejected = [];
                foreach (var row in batch.RowsOf(split))
                {
                    if (
                        scored.TryPeek(out var next)
                        && KeyOf(next.Batch, next.Row).SequenceEqual(KeyOf(batch, row))
                    )
                        scored.Dequeue();
                    else
                        rejected.Add(row);
                }
                if (rejected.Count > 0)
                    yield return BatchRows.Take(batch, key, [.. rejected]);
            }
        }
    }

    private static IEnumerable<(double?, long?, string?)> KeyOf(DatasetBatch batch, int row) =>
        batch.Columns.Select(values =>
            values.Missing?[row] is true
                ? default
                : ((double?)values.NumberAt(row), values.Integers?[row], values.Texts?[row])
        );

    private async Task<List<DatasetBatch>> ReadAsync(
        ArtifactId shard,
        long skip,
        long rows,
        CancellationToken cancellationToken
    )
    {
        using var file = await artifacts.AcquireAsync(shard, cancellationToken);
        return await DedicatedThread.RunAsync(
            () => shards.ReadRows(file.Path, key, skip, rows).ToList(),
            cancellationToken
        );
    }
}
