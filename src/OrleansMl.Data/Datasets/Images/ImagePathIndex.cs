using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Core.Operations;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>Finds the uploaded file that a table's path refers to. It never looks at the server's disk.</summary>
internal sealed class ImagePathIndex
{
    // Null marks a path that several files have.
    private readonly Dictionary<string, ArchivedFile?> _paths = [];
    private readonly Dictionary<string, ArchivedFile?> _aliases = [];
    private readonly Dictionary<ArchivedFile, string?> _hashes = [];
    private readonly List<ArchivedFile> _images = [];
    private readonly ImageCollector _collector;

    public ImagePathIndex(IReadOnlyList<ImageArchive> archives, ImageCollector collector)
    {
        _collector = collector;
        foreach (var archive in archives)
        foreach (var file in archive.Files)
        {
            // Names are normalized like a table's cells. A path may include or omit the name of the folder or ZIP file.
            var folder = PlainText.Of($"{archive.Folder}/");
            var path = PlainText.Of(file.Path);
            Add(_paths, path, file);
            Add(_aliases, folder + path, file);
            if (path.StartsWith(folder, StringComparison.Ordinal))
                Add(_aliases, path[folder.Length..], file);
            if (ImageNames.HasImageExtension(file.Path) && !ImageNames.IsHiddenOrSystem(file.Path))
                _images.Add(file);
        }
    }

    /// <summary>Stores the file at a path, and returns its hash, or null if it was rejected.</summary>
    public string? Resolve(string path, string place)
    {
        var key = PlainText.Of(ImageNames.Normalize(path));
        var isKnown = _paths.TryGetValue(key, out var file) || _aliases.TryGetValue(key, out file);
        if (file is not null)
        {
            if (!_hashes.TryGetValue(file, out var hash))
            {
                hash = _collector.Add(file, path);
                _hashes[file] = hash;
            }
            return hash;
        }

        _collector.Reject(
            $"{place}: '{path}' {(isKnown ? "matches several uploaded files" : "was not found among the uploaded files")}."
        );
        return null;
    }

    public IEnumerable<string> Notes()
    {
        if (
            _images.FindAll(file => !_hashes.ContainsKey(file)).ConvertAll(file => file.Path)
            is [_, ..] unused
        )
            yield return $"skipped {Plurals.Count(unused.Count, "image")} that no image column refers to: {ImageNames.List(unused)}";
    }

    private static void Add(
        Dictionary<string, ArchivedFile?> files,
        string path,
        ArchivedFile file
    ) => files[path] = files.ContainsKey(path) ? null : file;
}
