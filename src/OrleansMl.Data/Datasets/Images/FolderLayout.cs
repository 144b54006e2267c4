using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>Derives classes and splits from paths of the form <c>[wrapper/…][split/][class/]file</c>.</summary>
internal sealed class FolderLayout
{
    private readonly ImageArchive _archive;
    private readonly List<string> _nested = [];

    /// <exception cref="InvalidInputException">The archive has no images, or its layout is ambiguous.</exception>
    public FolderLayout(ImageArchive archive)
    {
        _archive = archive;
        var files = FindImages();
        var directories = files.Select(DirectoryOf).Union(archive.ImportedFolders).ToList();
        var (wrappers, folders) = Unwrap(directories);
        if (wrappers.Count > 0)
            Notes.Add($"read the subfolders of '{string.Join('/', wrappers)}'");

        var hasSplits = HasSplits(folders);
        RequireUnchanged(wrappers.Count, hasSplits);
        var meanings = directories
            .Zip(folders)
            .ToDictionary(pair => pair.First, pair => Interpret(pair.Second, hasSplits));
        Images = files.ConvertAll(file =>
        {
            var (label, split) = meanings[DirectoryOf(file)];
            return new FolderImage(file, file.Path, label, split);
        });
        if (_nested.Count > 0)
            Notes.Add(
                $"warning: the images in {Plurals.Count(_nested.Count, "nested folder")} have the class of the outer folder: {ImageNames.List(_nested)}"
            );
    }

    public List<FolderImage> Images { get; }

    public List<string> Notes { get; } = [];

    /// <summary>Returns whether a name is exactly that of a split. Digits are class names here.</summary>
    public static bool IsSplitName(string name) =>
        name.Length > 1 && DatasetSplits.TryParse(name, out _);

    private static string DirectoryOf(ArchivedFile file) =>
        file.Path[..(file.Path.LastIndexOf('/') + 1)];

    private static (List<string> Wrappers, List<string[]> Folders) Unwrap(List<string> directories)
    {
        // macOS decomposes the accents of names.
        var folders = directories.ConvertAll(path =>
            PlainText.Of(path).Split('/', StringSplitOptions.RemoveEmptyEntries)
        );

        List<string> wrappers = [];
        for (; IsWrapped(folders); folders = folders.ConvertAll(path => path[1..]))
            wrappers.Add(folders[0][0]);
        return (wrappers, folders);
    }

    private void RequireUnchanged(int wrappers, bool hasSplits)
    {
        if (_archive.ImportedFolders.Count == 0)
            return;

        var before = Unwrap([.. _archive.ImportedFolders]);
        if (before.Wrappers.Count != wrappers || HasSplits(before.Folders) != hasSplits)
            throw new InvalidInputException(
                $"{_archive.Name}: the new folders change which level of the paths names the classes. Store new images like the earlier ones ({ImageNames.List(_archive.ImportedFolders)}), or sync with --full."
            );
    }

    private static bool IsWrapped(List<string[]> folders)
    {
        if (
            folders[0] is not [var top, ..]
            || !folders.TrueForAll(path => path is [var first, ..] && first == top)
        )
            return false;

        // A folder with its own images and at most one subfolder is a class.
        var subfolders = folders
            .Where(path => path.Length > 1)
            .Select(path => path[1])
            .Distinct()
            .ToList();
        return subfolders.Count > (folders.Exists(path => path.Length == 1) ? 1 : 0)
            && (!IsSplitName(top) || subfolders.TrueForAll(IsSplitName));
    }

    private List<ArchivedFile> FindImages()
    {
        List<ArchivedFile> images = [];
        List<string> clutter = [];
        List<string> others = [];
        foreach (var file in _archive.Files)
        {
            if (ImageNames.IsHiddenOrSystem(file.Path))
                clutter.Add(file.Path);
            else if (file.IsImage())
                images.Add(file);
            else
                others.Add(file.Path);
        }

        if (images.Count == 0)
            throw new InvalidInputException(
                $"{_archive.Name}: expected tables, or JPEG, PNG or WebP images in the folder or ZIP archive, got {(others.Count == 0 ? "no visible files" : $"only {ImageNames.List(others)}")}."
            );
        if (clutter.Count > 0)
            Notes.Add(
                $"skipped {Plurals.Count(clutter.Count, "hidden or system file")}: {ImageNames.List(clutter)}"
            );
        if (others.Count > 0)
            Notes.Add(
                $"skipped {Plurals.Count(others.Count, "file that is not an image", "files that are not images")}: {ImageNames.List(others)}"
            );
        return images;
    }

    // Without subfolders, 'train' next to 'bus' is a class.
    private bool HasSplits(List<string[]> folders)
    {
        var tops = folders.Select(path => path.FirstOrDefault(".")).Distinct().ToList();
        if (tops.Count > 1 && tops.TrueForAll(IsSplitName))
            return true;

        var parents = folders
            .Where(path => path.Length > 1)
            .Select(path => path[0])
            .Distinct()
            .ToList();
        var others = tops.FindAll(top => DatasetSplits.OfFileName(top) is null);
        var namesSplits =
            parents.Exists(IsSplitName)
            || parents.Select(DatasetSplits.OfFileName).OfType<byte>().Distinct().Skip(1).Any();
        if (namesSplits && others.Count > 0)
            throw new InvalidInputException(
                $"{_archive.Name}: expected all images below the split folders ({ImageNames.List([.. tops.Except(others)])}), but there are also images in {ImageNames.List(others)}. Move them, or pass only the split folders."
            );
        return namesSplits;
    }

    private (string? Label, byte? Split) Interpret(string[] path, bool hasSplits)
    {
        // Unpacking train.zip into train/ gives train/train/CLASS.
        var classes = !hasSplits ? path : path[(path.Length > 2 && path[0] == path[1] ? 2 : 1)..];
        if (classes.Length > 1)
            _nested.Add(string.Join('/', path));
        if (classes is [var label, ..] && label.Contains('\uFFFD', StringComparison.Ordinal))
            throw new InvalidInputException(
                $"{_archive.Name}: the folder name '{label}' is not valid UTF-8. Unpack the archive, and import the folder."
            );
        return (classes.FirstOrDefault(), hasSplits ? DatasetSplits.OfFileName(path[0]) : null);
    }
}
