using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Tensors;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Reports.Rows;

/// <summary>Lets the analyses that change pixels work on a model that takes image files.</summary>
internal sealed class ReportImageFiles
{
    private readonly IImageFiles _stored;
    private readonly IReadOnlyList<DatasetColumn> _columns;
    private readonly Dictionary<string, ImageResize> _sizes;

    public ReportImageFiles(
        IImageFiles stored,
        DatasetInputs mapping,
        IReadOnlyList<InputPreprocessing> inputs
    )
    {
        _stored = stored;
        _columns = mapping.Columns;
        var columnOf = PackedInputs
            .Expand(mapping.Signature)
            .Inputs.Zip(mapping.Columns)
            .ToDictionary(pair => pair.First.Name, pair => pair.Second);

        // If two inputs resize a column differently, no single set of pixels stands for it.
        _sizes = inputs
            .OfType<ImageInput>()
            .Where(input => columnOf[input.Name].Kind is ColumnKind.ImageFile)
            .GroupBy(input => columnOf[input.Name].Name, input => input.Resize)
            .Where(sizes => sizes.Distinct().Count() == 1)
            .ToDictionary(sizes => sizes.Key, sizes => sizes.First());
    }

    /// <summary>Turns columns of image files into columns of pixels. The hashes stay, and mark the rows that have an image.</summary>
    public ReportRows Decode(ReportRows rows, CancellationToken stop)
    {
        var schema = rows.Schema.ToArray();
        var columns = rows.Columns.ToArray();
        foreach (var (name, size) in _sizes)
        {
            var at = rows.IndexOf(name);
            var pixels = new byte[rows.Count * size.Length()];
            for (var row = 0; row < rows.Count; row++)
            {
                stop.ThrowIfCancellationRequested();
                if (columns[at].Texts![row] is { } hash)
                    ImageDecoder.Decode(
                        _stored.Read(hash),
                        $"'{name}'",
                        size,
                        pixels.AsSpan(row * size.Length(), size.Length())
                    );
            }
            schema[at] = schema[at] with
            {
                Kind = ColumnKind.Image,
                Shape = [size.Height, size.Width, size.Channels],
            };
            columns[at] = columns[at] with { Pixels = pixels };
        }
        return rows with { Schema = schema, Columns = columns };
    }

    /// <summary>Replaces the decoded columns of a model's inputs with new files for some rows, and returns the source of all files.</summary>
    public IImageFiles Encode(ColumnBatch[] columns, int[] rows)
    {
        Dictionary<string, byte[]> files = [];
        for (var i = 0; i < columns.Length; i++)
        {
            if (columns[i] is not { Pixels: { } pixels, Texts: { } hashes })
                continue;

            var size = _sizes[_columns[i].Name];
            var keys = new string?[hashes.Length];
            foreach (var row in rows.Where(row => hashes[row] is not null))
            {
                var key = $"{i}/{row}";
                keys[row] = key;
                files[key] = ModelPixels.Encode(
                    pixels.AsSpan(row * size.Length(), size.Length()),
                    size
                );
            }
            columns[i] = new ColumnBatch { Texts = keys };
        }
        return new ChangedFiles(files, _stored);
    }

    private sealed class ChangedFiles(Dictionary<string, byte[]> files, IImageFiles stored)
        : IImageFiles
    {
        public byte[] Read(string hash) => files.GetValueOrDefault(hash) ?? stored.Read(hash);
    }
}
