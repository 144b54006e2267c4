using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>The rows of folders with one subfolder per class: the columns <c>image</c> and, if there are classes, <c>label</c>.</summary>
internal sealed class ImageFolderSource : IRowSource
{
    public const string ImageColumn = "image";
    private const string LabelColumn = "label";

    // Progress is reported once per batch.
    private const int BatchRows = 256;

    private readonly DatasetImportRequest _request;
    private readonly ImageCollector _collector;
    private readonly FolderClasses _classes;
    private readonly List<FolderImage> _images;
    private readonly List<string> _notes;
    private readonly int _batchRows;

    public ImageFolderSource(
        DatasetImportRequest request,
        IReadOnlyList<ImageArchive> archives,
        ImageCollector collector,
        DataOptions options
    )
    {
        _request = request;
        _collector = collector;
        _batchRows = Math.Min(BatchRows, options.RowsPerBatch);
        if (
            request.ColumnKinds.Any(kind =>
                (kind.Key, kind.Value)
                    is not (

                        (LabelColumn, ColumnKind.Text)
                        or
                        (ImageColumn, ColumnKind.Image or ColumnKind.ImageFile)
                    )
            )
            || request.ClassNames.Count > 0
            || request.Format is not null
        )
            throw new InvalidInputException(
                $"{archives[0].Name}: a format, column types and class names cannot be set for a folder of images. Omit these options."
            );

        var layouts = archives.Select(archive => new FolderLayout(archive)).ToList();
        _notes = [.. layouts.SelectMany(layout => layout.Notes)];
        _classes = new FolderClasses(request.AppendTo, LabelColumn);
        // Training rows come first, so that a duplicate leaves the test split instead of the training split.
        _images = _classes.Resolve(
            (layouts is [var only] ? only.Images : Combine(archives, layouts)).OrderBy(image =>
                image.Split ?? DatasetSplits.Train
            )
        );
        if (
            request.Splits is { Kind: SplitKind.Given, Column: null }
            && _images.Exists(image => image.Split is null)
        )
            throw new InvalidInputException(
                $"{archives[0].Name}: with predefined splits, the images must be below the folders train, val or test."
            );

        DatasetColumn column = new() { Name = ImageColumn, Kind = ColumnKind.ImageFile };
        Schema = DescribeClasses()
            ? [column, new() { Name = LabelColumn, Kind = ColumnKind.Text }]
            : [column];
        ProvidesTestSplit = _images.Exists(image => image.Split is DatasetSplits.Test);
        BytesTotal = _images.Sum(image => image.File.Entry.Length);
    }

    public IReadOnlyList<DatasetColumn> Schema { get; }

    public bool ProvidesTestSplit { get; }

    public long BytesTotal { get; }

    public long BytesRead { get; private set; }

    public IReadOnlyList<string> Reading => _notes;

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken)
    {
        var keepsTrain = GivenSplit.KeepsTrainFolder(
            _request,
            [.. _images.Select(image => image.Split).OfType<byte>()]
        );
        Dictionary<string, FolderImage> labeled = [];
        List<string> conflicts = [];
        var buffer = new TableBuffer(Schema, _batchRows);
        foreach (
            var chunk in _images
                .GroupBy(image => image.Split)
                .SelectMany(split => split.Chunk(_batchRows))
        )
        {
            var rows = 0;
            foreach (var image in chunk)
            {
                BytesRead += image.File.Entry.Length;
                if (_collector.Add(image.File, image.Name) is not { } hash)
                    continue;
                if (
                    image.Label is not null
                    && !labeled.TryAdd(hash, image)
                    && labeled[hash].Label != image.Label
                )
                    conflicts.Add($"{image.Name}' = '{labeled[hash].Name}");
                if (buffer.Columns is [_, var labels])
                    labels.Texts![rows] = image.Label;
                buffer.Columns[0].Texts![rows++] = hash;
            }
            if (rows > 0)
                yield return new SourceBatch(
                    rows,
                    buffer.Columns,
                    chunk[0].Split is DatasetSplits.Train && !keepsTrain ? null : chunk[0].Split
                );
        }
        if (conflicts.Count > 0)
            _notes.Add(
                $"warning: {Plurals.Count(conflicts.Count, "image is", "images are")} also in another class: {ImageNames.List(conflicts)}"
            );
    }

    public void Dispose() { }

    // Several folders can themselves be the classes or the splits, as when a shell expands photos/*.
    private static IEnumerable<FolderImage> Combine(
        IReadOnlyList<ImageArchive> archives,
        List<FolderLayout> layouts
    )
    {
        var hasClasses = layouts.Exists(layout =>
            layout.Images.Exists(image => image.Label is not null)
        );
        var areSplits = archives.All(archive =>
            FolderLayout.IsSplitName(archive.Folder)
            || (hasClasses && DatasetSplits.OfFileName(archive.Folder) is not null)
        );
        var areClasses =
            !areSplits
            && layouts.Exists(layout =>
                layout.Images.TrueForAll(image => image is { Label: null, Split: null })
            );
        if (
            !areSplits
            && hasClasses
            && (areClasses || archives.Any(archive => FolderLayout.IsSplitName(archive.Folder)))
        )
            throw new InvalidInputException(
                $"The folders {ImageNames.List([.. archives.Select(archive => archive.Name)])} have different layouts. Pass only class folders, only split folders, or the folder that contains them."
            );

        return archives
            .Zip(layouts)
            .SelectMany(pair =>
                pair.Second.Images.Select(image =>
                    image with
                    {
                        Name = $"{pair.First.Folder}/{image.Name}",
                        Label = areClasses ? PlainText.Of(pair.First.Folder) : image.Label,
                        Split = areSplits
                            ? DatasetSplits.OfFileName(pair.First.Folder)
                            : image.Split,
                    }
                )
            );
    }

    /// <summary>Adds the notes about classes, and returns whether the rows have a label column.</summary>
    private bool DescribeClasses()
    {
        var classes = _images.Select(image => image.Label).OfType<string>().Distinct().ToList();
        var parent = _request.AppendTo;
        var needsLabel = parent?.Schema.Any(column => column.Name == LabelColumn);
        if (classes.Count == 0 && needsLabel is true)
            throw new InvalidInputException(
                $"Cannot append to {parent!.Id}: expected one subfolder per class, but the images are directly in '{_request.Files[0].Name}'. Pass a folder that contains the class folders."
            );
        if (classes.Count == 0 || (classes.Count == 1 && needsLabel is false))
        {
            _notes.Add("the images are not in class folders, so there is no label column");
            return false;
        }

        _notes.Add(
            $"{Plurals.Count(classes.Count, "class", "classes")} from folder names: {ImageNames.List(classes)}"
        );
        _notes.AddRange(_classes.Warnings(_images));
        if (parent is not null && _classes.FindNew(classes) is [_, ..] added)
            _notes.Add(
                $"{Plurals.Count(added.Count, "new class", "new classes")}: {ImageNames.List(added)}"
            );
        if (
            _images.FindAll(image => image.Label is null).ConvertAll(image => image.Name)
            is [_, ..] loose
        )
            _notes.Add(
                $"warning: {Plurals.Count(loose.Count, "image is in no class folder and has", "images are in no class folder and have")} no label: {ImageNames.List(loose)}"
            );
        return true;
    }
}
