using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Export;

/// <summary>Reads one batch at a time and encodes it off the thread pool. The next batch is read only when the caller asks for more.</summary>
internal sealed class DatasetExporter(ILocalArtifacts artifacts) : IDatasetExporter
{
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ExportAsync(
        DatasetManifest dataset,
        DatasetExportOptions options,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var selection = new ExportSelection(dataset, options);
        using var images = await DatasetImages.OpenAsync(artifacts, dataset, cancellationToken);
        await using var output = new ExportBuffer();
        using IExportWriter writer =
            options.Format is DatasetExportFormat.Csv
                ? new CsvExportWriter(
                    output,
                    selection.Schema,
                    await FindDateFormatsAsync(dataset, cancellationToken),
                    images
                )
                : new ParquetExportWriter(output, selection.Schema, images);

        var batches = ReadAsync(dataset, dataset.Schema, cancellationToken);
        if (writer is ParquetExportWriter && images.Packs.Count > 0)
            batches = batches.SelectMany(batch =>
                ExportedImages.Slice(batch, dataset.Schema, images)
            );
        await foreach (var batch in batches)
        {
            await DedicatedThread.RunAsync(
                () =>
                {
                    var (rows, columns) = selection.Select(batch);
                    writer.Write(rows, columns);
                },
                cancellationToken
            );
            yield return output.Take();
        }

        await DedicatedThread.RunAsync(writer.Complete, cancellationToken);
        yield return output.Take();
    }

    private async Task<CsvDateFormats> FindDateFormatsAsync(
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        var formats = new CsvDateFormats();
        DatasetColumn[] dates = [.. dataset.Schema.Where(column => column.Kind is ColumnKind.Date)];
        if (dates.Length == 0)
            return formats;

        await foreach (var batch in ReadAsync(dataset, dates, cancellationToken))
        {
            for (var i = 0; i < dates.Length; i++)
                formats.Add(dates[i].Name, batch.Columns[i].Integers!);
        }
        return formats;
    }

    private async IAsyncEnumerable<DatasetBatch> ReadAsync(
        DatasetManifest dataset,
        IReadOnlyList<DatasetColumn> columns,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var shard in dataset.Shards)
        {
            using var lease = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            using var batches = ShardReader
                .Read(lease.Path, columns, 0, shard.Rows)
                .GetEnumerator();
            while (await DedicatedThread.RunAsync(batches.MoveNext, cancellationToken))
                yield return batches.Current;
        }
    }
}
