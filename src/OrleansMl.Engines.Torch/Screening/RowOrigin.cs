using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Screening;

/// <summary>Where a labeled row is in its dataset, and where it was imported from.</summary>
/// <param name="Row">Its position in the dataset, from 0.</param>
/// <param name="Split">Its split; 0 is the training split.</param>
/// <param name="File">The text file that it was read from, if any.</param>
/// <param name="Line">Its first line in that file, from 1.</param>
/// <param name="Image">The name of its first image file, if any.</param>
internal readonly record struct RowOrigin(
    long Row,
    byte Split,
    string? File,
    long? Line,
    string? Image
)
{
    /// <summary>Lists the rows that have a value in the target column, which are the rows that a table holds.</summary>
    public static IReadOnlyList<RowOrigin> ReadAll(
        IDatasetReader reader,
        DatasetJob job,
        string target,
        Action pulse
    )
    {
        List<RowOrigin> origins = [];
        var first = 0L;
        var images = job.OpenImages();
        string[] columns =
        [
            target,
            .. job
                .Dataset.Schema.Where(column => column.Kind is ColumnKind.ImageFile)
                .Take(1)
                .Select(column => column.Name),
        ];
        foreach (
            var batch in job.ShardPaths.SelectMany(path =>
                reader.ReadShard(path, job.Dataset.Schema, columns, withLines: true)
            )
        )
        {
            pulse();
            for (var row = 0; row < batch.Rows; row++)
            {
                if (!TableColumnWriter.IsMissing(batch.Columns[0], row))
                    origins.Add(
                        new RowOrigin(
                            first + row,
                            batch.Splits[row],
                            batch.File,
                            batch.Lines?[row] is > 0 and var line ? line : null,
                            batch.Columns is [_, var files] && files.Texts![row] is { } hash
                                ? images.NameOf(hash)
                                : null
                        )
                    );
            }
            first += batch.Rows;
        }
        return origins;
    }
}
