using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Labeling;
using OrleansMl.Core.Operations;

namespace OrleansMl.Labeling.Manual;

/// <summary>Reads scattered rows of a dataset version, off the thread pool.</summary>
internal sealed class PositionReader(ILocalArtifacts artifacts, IDatasetShards shards)
{
    // Seeking reopens the file, which costs about as much as decoding this many rows.
    private const int MaxGap = 2_000;

    /// <summary>Reads the rows at ascending, distinct positions, and cuts their texts to <paramref name="maxText"/> characters.</summary>
    public async Task<DatasetBatch> ReadAsync(
        DatasetManifest dataset,
        IReadOnlyList<DatasetColumn> columns,
        IReadOnlyList<int> positions,
        int maxText,
        CancellationToken cancellationToken
    )
    {
        var batches = new List<DatasetBatch>();
        var start = 0L;
        var next = 0;
        foreach (var shard in dataset.Shards)
        {
            var rows = new List<long>();
            for (; next < positions.Count && positions[next] < start + shard.Rows; next++)
                rows.Add(positions[next] - start);
            start += shard.Rows;
            if (rows.Count == 0)
                continue;

            using var lease = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            batches.AddRange(
                await DedicatedThread.RunAsync(
                    () => Read(lease.Path, columns, rows, maxText, cancellationToken),
                    cancellationToken
                )
            );
        }

        return new DatasetBatch(
            positions.Count,
            [.. batches.SelectMany(batch => batch.Splits)],
            [.. columns.Select((_, i) => ColumnBatch.Join([.. batches.Select(b => b.Columns[i])]))]
        );
    }

    private List<DatasetBatch> Read(
        string path,
        IReadOnlyList<DatasetColumn> columns,
        List<long> rows,
        int maxText,
        CancellationToken cancellationToken
    )
    {
        var wanted = rows.ToHashSet();
        var kept = new List<DatasetBatch>();
        for (int first = 0, last = 0; first < rows.Count; first = ++last)
        {
            while (last + 1 < rows.Count && rows[last + 1] - rows[last] <= MaxGap)
                last++;

            var at = rows[first];
            foreach (var batch in shards.ReadRows(path, columns, at, rows[last] - at + 1))
            {
                cancellationToken.ThrowIfCancellationRequested();
                kept.Add(BatchRows.Where(batch, columns, row => wanted.Contains(at + row)));
                Shorten(kept[^1], maxText);
                at += batch.Rows;
            }
        }
        return kept;
    }

    private static void Shorten(DatasetBatch batch, int maxText)
    {
        foreach (var texts in batch.Columns.Select(column => column.Texts).OfType<string?[]>())
            for (var row = 0; row < texts.Length; row++)
                if (texts[row] is { } text)
                    texts[row] = RowText.Shorten(text, maxText);
    }
}
