using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Engines.Torch.Screening;

/// <summary>Presents all splits of a dataset as its training split, so that they are loaded into one table in their order.</summary>
/// <param name="reader">Reads the shards.</param>
/// <param name="stored">The dataset with all its columns.</param>
internal sealed class AllRowsReader(IDatasetReader reader, DatasetManifest stored) : IDatasetReader
{
    /// <summary>Returns the manifest that describes the rows as this reader presents them.</summary>
    public static DatasetManifest Describe(DatasetManifest dataset) =>
        dataset with
        {
            Statistics =
            [
                new SplitStatistics
                {
                    Split = "train",
                    Rows = dataset.Rows,
                    Columns = [],
                },
            ],
        };

    /// <inheritdoc/>
    public IEnumerable<DatasetBatch> ReadShard(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        bool withLines = false
    ) =>
        reader
            .ReadShard(path, stored.Schema, columns, withLines)
            .Select(batch => batch with { Splits = new byte[batch.Rows] });
}
