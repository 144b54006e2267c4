using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Which files of this machine a caller may name: those under the configured roots, after every link is followed.</summary>
internal static class ImportRoots
{
    public static IReadOnlyList<ImportFile> Resolve(
        IReadOnlyList<string> paths,
        GatewayOptions options
    )
    {
        if (options.ImportRoots.Count == 0)
            throw new NotFoundException(
                $"Importing from server paths is disabled. Upload the files, or set {GatewayOptions.Section}:{nameof(options.ImportRoots)}."
            );
        if (paths.Count == 0 || paths.Count > options.MaxUploadFiles)
            throw RequestException.Invalid(
                $"paths: expected 1 to {options.MaxUploadFiles} files, got {paths.Count}."
            );
        var roots = options.ImportRoots.Select(Follow).OfType<string>().ToList();
        return [.. paths.Select(path => Resolve(path, roots))];
    }

    /// <summary>The files that a pattern names, whose last part may have <c>*</c>: an absolute path, or one below any root.</summary>
    public static IReadOnlyList<string> List(string pattern, GatewayOptions options)
    {
        if (options.ImportRoots.Count == 0)
            throw new NotFoundException(
                $"Importing from server paths is disabled. Set {GatewayOptions.Section}:{nameof(options.ImportRoots)} to enable it."
            );
        var roots = options.ImportRoots.Select(Follow).OfType<string>().ToList();
        var places = Path.IsPathFullyQualified(pattern)
            ? [pattern]
            : roots.Select(root => Path.Combine(root, pattern));
        List<string> files = [];
        foreach (var place in places)
        {
            if (
                Follow(Path.GetDirectoryName(place)!) is not { } folder
                || !(roots.Contains(folder) || roots.Exists(root => IsUnder(folder, root)))
                || !Directory.Exists(folder)
            )
                continue;
            files.AddRange(
                Directory
                    .EnumerateFiles(folder, Path.GetFileName(place))
                    .Where(file =>
                        Follow(file) is { } real && roots.Exists(root => IsUnder(real, root))
                    )
            );
        }
        return [.. files.Order(StringComparer.Ordinal)];
    }

    private static ImportFile Resolve(string path, List<string> roots)
    {
        // One answer for what is outside and for what is not there: the route tells nothing about the rest of the disk.
        if (
            !Path.IsPathFullyQualified(path)
            || Follow(path) is not { } real
            || !roots.Any(root => IsUnder(real, root))
            || !File.Exists(real)
        )
            throw new NotFoundException(
                $"File '{path}' was not found in the directories listed in {GatewayOptions.Section}:{nameof(GatewayOptions.ImportRoots)}."
            );
        return new ImportFile(Path.GetFileName(path), null, real);
    }

    private static bool IsUnder(string path, string root) =>
        path.StartsWith(
            Path.EndsInDirectorySeparator(root) ? root : root + Path.DirectorySeparatorChar,
            StringComparison.Ordinal
        );

    // The path with every link on its way followed; null when a part of it is not there.
    private static string? Follow(string path)
    {
        var full = Path.GetFullPath(path);
        var current = Path.GetPathRoot(full)!;
        foreach (
            var part in full[current.Length..]
                .Split(Path.DirectorySeparatorChar, StringSplitOptions.RemoveEmptyEntries)
        )
        {
            current = Path.Combine(current, part);
            FileSystemInfo info = Directory.Exists(current)
                ? new DirectoryInfo(current)
                : new FileInfo(current);
            if (!info.Exists)
                return null;
            if (info.LinkTarget is null)
                continue;
            // A link's target may have links on its own way.
            if (info.ResolveLinkTarget(returnFinalTarget: true) is not { Exists: true } target)
                return null;
            if (Follow(target.FullName) is not { } followed)
                return null;
            current = followed;
        }
        return current;
    }
}
