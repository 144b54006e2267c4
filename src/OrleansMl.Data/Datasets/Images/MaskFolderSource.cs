using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Images;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>The rows of images and their segmentation masks: the columns <c>image</c> and <c>mask</c>.</summary>
internal sealed class MaskFolderSource : IRowSource
{
    // Progress is reported once per batch.
    private const int BatchRows = 256;

    private readonly DatasetImportRequest _request;
    private readonly ImageCollector _collector;
    private readonly int _batchRows;
    private readonly List<(FolderImage Image, List<FolderImage> Masks)> _pairs = [];
    private readonly List<string> _notes = ["paired images and masks by file name"];

    public MaskFolderSource(
        DatasetImportRequest request,
        MaskLayout layout,
        ImageCollector collector,
        DataOptions options
    )
    {
        _request = request;
        _collector = collector;
        _batchRows = Math.Min(BatchRows, options.RowsPerBatch);
        if (
            request.ColumnKinds.Any(kind =>
                kind.Value is not (ColumnKind.Image or ColumnKind.ImageFile)
            )
            || request.ClassNames.Count > 0
            || request.Format is not null
        )
            throw new InvalidInputException(
                $"{request.Files[0].Name}: a format, column types and class names cannot be set for images with masks. Omit these options, and name the classes when you train."
            );

        Pair(layout);
        if (
            request.Splits is { Kind: SplitKind.Given, Column: null }
            && _pairs.Exists(pair => pair.Image.Split is null)
        )
            throw new InvalidInputException(
                $"{request.Files[0].Name}: with predefined splits, the images must be below the folders train, val or test."
            );
        if (_pairs.Count(pair => pair.Masks.Count > 1) is > 0 and var merged)
            _notes.Add(
                $"{Plurals.Count(merged, "image has", "images have")} one mask per object, merged into one foreground class"
            );

        if (layout.Others.Count > 0)
            _notes.Add(
                $"skipped {Plurals.Count(layout.Others.Count, "other file")}: {ImageNames.List(layout.Others)}"
            );

        ProvidesTestSplit = _pairs.Exists(pair => pair.Image.Split is DatasetSplits.Test);
        BytesTotal = _pairs.Sum(pair => pair.Image.File.Entry.Length);
    }

    public IReadOnlyList<DatasetColumn> Schema { get; } =
    [
        new() { Name = ImageFolderSource.ImageColumn, Kind = ColumnKind.ImageFile },
        new() { Name = MaskOutput.Mask, Kind = ColumnKind.ImageFile },
    ];

    public bool ProvidesTestSplit { get; }

    public long BytesTotal { get; }

    public long BytesRead { get; private set; }

    public IReadOnlyList<string> Reading => _notes;

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken)
    {
        var keepsTrain = GivenSplit.KeepsTrainFolder(
            _request,
            [.. _pairs.Select(pair => pair.Image.Split).OfType<byte>()]
        );
        var buffer = new TableBuffer(Schema, _batchRows);

        // Training rows come first, so that a duplicate leaves the test split instead of the training split.
        foreach (var split in _pairs.GroupBy(pair => pair.Image.Split).OrderBy(split => split.Key))
        foreach (var chunk in split.Chunk(_batchRows))
        {
            var rows = 0;
            foreach (var (image, masks) in chunk)
            {
                cancellationToken.ThrowIfCancellationRequested();
                BytesRead += image.File.Entry.Length;
                if (Store(image, masks) is not ({ } imageHash, { } maskHash))
                    continue;

                buffer.Columns[0].Texts![rows] = imageHash;
                buffer.Columns[1].Texts![rows++] = maskHash;
            }
            if (rows > 0)
                yield return new SourceBatch(
                    rows,
                    buffer.Columns,
                    split.Key is DatasetSplits.Train && !keepsTrain ? null : split.Key
                );
        }
    }

    public void Dispose() { }

    private void Pair(MaskLayout layout)
    {
        foreach (var images in layout.Images)
        {
            List<FolderImage> masks = [.. layout.Masks[images.Key]];
            if (
                images.ToList() is [var image]
                && masks.Count > 0
                && masks.DistinctBy(mask => Path.ChangeExtension(mask.Name, null)).Count()
                    == masks.Count
                && masks.DistinctBy(mask => Path.GetDirectoryName(mask.Name)).Count() == 1
            )
                _pairs.Add((image, masks));
            else if (masks.Count == 0)
                _collector.Reject($"'{images.First().Name}' has no mask of the same name.");
            else
                _collector.Reject(
                    $"{ImageNames.List([.. images.Concat(masks).Select(file => file.Name)])} have the same name, expected one image and one mask."
                );
        }

        foreach (var masks in layout.Masks.Where(masks => !layout.Images.Contains(masks.Key)))
            _collector.Reject($"'{masks.First().Name}' has no image of the same name.");
    }

    /// <summary>Checks a pair before either file is stored. Returns the hashes, or nulls if it was rejected.</summary>
    private (string? Image, string? Mask) Store(FolderImage image, List<FolderImage> masks)
    {
        if (
            _collector.Read(image.File, image.Name) is not { } photo
            || ReadMask(masks, photo) is not { } values
        )
            return default;

        return _collector.Add(photo, image.Name, $"'{image.Name}'") is { } hash
            ? (hash, _collector.Add(values, masks[0].Name, $"'{masks[0].Name}'"))
            : default;
    }

    /// <summary>Returns an image's mask file, or the union of its objects' masks; null if one was rejected.</summary>
    private byte[]? ReadMask(List<FolderImage> files, byte[] photo)
    {
        byte[]? union = null;
        var height = 0;
        var width = 0;
        foreach (var file in files)
        {
            if (
                _collector.Read(file.File, file.Name) is not { } content
                || Decode(content, file, photo) is not { } mask
            )
                return null;

            if (files.Count == 1)
                return content;

            union = union ?? new byte[mask.Values.Length];
            height = mask.Height;
            width = mask.Width;
            var values = mask.Values.Span;
            for (var i = 0; i < union.Length; i++)
                union[i] |= values[i] == 0 ? byte.MinValue : byte.MaxValue;
        }

        return PngEncoder.Encode(union, height, width, channels: 1);
    }

    private SegmentationMask? Decode(byte[] content, FolderImage file, byte[] photo)
    {
        try
        {
            return MaskFiles.Decode(content, $"'{file.Name}'", photo);
        }
        catch (InvalidInputException error)
        {
            _collector.Reject(error.Message);
            return null;
        }
    }
}
