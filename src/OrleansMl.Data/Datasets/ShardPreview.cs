using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets;

/// <summary>Reads preview rows from their shards on a dedicated thread.</summary>
internal sealed class ShardPreview(ILocalArtifacts artifacts) : IDatasetPreview
{
    private const int MaxRows = 100;

    public async Task<DatasetPreview> ReadAsync(
        DatasetManifest manifest,
        long offset,
        int rows,
        CancellationToken cancellationToken
    )
    {
        if (offset < 0)
            throw new InvalidInputException(
                Invariant($"The preview's offset must be 0 or more, got {offset}.")
            );
        if (rows is < 1 or > MaxRows)
            throw new InvalidInputException(
                Invariant($"A preview can show 1 to {MaxRows} rows, but {rows} were requested.")
            );
        var read = new List<DatasetPreviewRow>();
        var before = 0L;
        foreach (var shard in manifest.Shards)
        {
            if (read.Count == rows)
                break;
            var skip = offset + read.Count - before;
            before += shard.Rows;
            if (skip >= shard.Rows)
                continue;
            using var lease = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            var path = lease.Path;
            var take = rows - read.Count;
            read.AddRange(
                await DedicatedThread.RunAsync(
                    () => Read(path, manifest.Schema, skip, take).ToList(),
                    cancellationToken
                )
            );
        }
        return new DatasetPreview
        {
            Dataset = manifest.Id,
            Offset = offset,
            Rows = read,
        };
    }

    internal static IEnumerable<DatasetPreviewRow> Read(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        long skip,
        long take
    )
    {
        foreach (var batch in ShardReader.Read(path, schema, skip, take))
            for (var row = 0; row < batch.Rows; row++)
                yield return new DatasetPreviewRow
                {
                    Split = DatasetSplits.Names[batch.Splits[row]],
                    Values = schema
                        .Select((c, i) => (c.Name, Value: ValueOf(batch.Columns[i], c, row)))
                        .ToDictionary(v => v.Name, v => v.Value),
                };
    }

    private static JsonElement ValueOf(ColumnBatch values, DatasetColumn column, int row)
    {
        var width = ShardSchema.Width(column);
        if (values.Missing is { } missing && missing[row])
            return JsonSerializer.SerializeToElement<string?>(null);
        return column.Kind switch
        {
            ColumnKind.Number => JsonSerializer.SerializeToElement<double?>(
                double.IsNaN(values.Numbers![row]) ? null : values.Numbers[row]
            ),
            ColumnKind.Integer => JsonSerializer.SerializeToElement(values.Integers![row]),
            ColumnKind.Date => JsonSerializer.SerializeToElement(
                DatasetDates.Format(values.Integers![row])
            ),
            ColumnKind.Boolean => JsonSerializer.SerializeToElement(values.Booleans![row]),
            ColumnKind.Text or ColumnKind.ImageFile => JsonSerializer.SerializeToElement(
                values.Texts![row]
            ),
            ColumnKind.Tensor => JsonElement.Parse(values.Tensors![row]?.ToString() ?? "null"),
            ColumnKind.Image => JsonSerializer.SerializeToElement(
                ToNested(values.Pixels.AsSpan(row * width, width), column.Shape)
            ),
            _ => JsonSerializer.SerializeToElement(
                values.Vectors.AsSpan(row * width, width).ToArray()
            ),
        };
    }

    private static int[][][] ToNested(ReadOnlySpan<byte> pixels, IReadOnlyList<int> shape)
    {
        var image = new int[shape[0]][][];
        var at = 0;
        for (var y = 0; y < shape[0]; y++)
        {
            image[y] = new int[shape[1]][];
            for (var x = 0; x < shape[1]; x++)
            {
                image[y][x] = new int[shape[2]];
                for (var c = 0; c < shape[2]; c++)
                    image[y][x][c] = pixels[at++];
            }
        }
        return image;
    }
}
