using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Platform;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Restricts imports of local files to the configured roots, after resolving all symbolic links.</summary>
/// <remarks>A project has the folder with its name below each root, and the default project has everything else.</remarks>
internal static class ImportRoots
{
    public static IReadOnlyList<ImportFile> Resolve(
        IReadOnlyList<string> paths,
        GatewayOptions options,
        IProjects projects,
        string dataset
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
        return [.. paths.Select(path => Resolve(path, roots, projects, projects.OwnerOf(dataset)))];
    }

    /// <summary>Lists the files that match a pattern, either absolute or relative to any root. Its last segment may contain <c>*</c>.</summary>
    public static IReadOnlyList<string> List(
        string pattern,
        GatewayOptions options,
        IProjects projects,
        string dataset
    )
    {
        if (options.ImportRoots.Count == 0)
            throw new NotFoundException(
                $"Importing from server paths is disabled. Set {GatewayOptions.Section}:{nameof(options.ImportRoots)} to enable it."
            );
        var roots = options.ImportRoots.Select(Follow).OfType<string>().ToList();
        var project = projects.OwnerOf(dataset);
        var home = project is ProjectSnapshot.DefaultName ? "" : project;
        var places = Path.IsPathFullyQualified(pattern)
            ? [pattern]
            : roots.Select(root => Path.Combine(root, home, pattern));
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
                        Follow(file) is { } real && OwnerOf(real, roots, projects) == project
                    )
            );
        }
        files.ForEach(LakePaths.RequireOutsideTables);
        return [.. files.Order(StringComparer.Ordinal)];
    }

    private static ImportFile Resolve(
        string path,
        List<string> roots,
        IProjects projects,
        string project
    )
    {
        // Forbidden and missing paths get the same error, so that the route reveals nothing about the rest of the disk.
        if (
            !Path.IsPathFullyQualified(path)
            || Follow(path) is not { } real
            || OwnerOfFiles(real, roots, projects) != project
        )
            throw new NotFoundException(
                $"File '{path}' was not found in the directories listed in {GatewayOptions.Section}:{nameof(GatewayOptions.ImportRoots)}.{(project is ProjectSnapshot.DefaultName ? "" : $" Project '{project}' can import only from a subdirectory named '{project}' inside a listed directory.")}"
            );

        LakePaths.RequireOutsideTables(path);
        var name = LakePaths.KeepPartitionFolders(Path.TrimEndingDirectorySeparator(path));
        return new ImportFile(name, null, real);
    }

    // A folder that is or holds a root also holds the folders of other projects.
    private static string? OwnerOfFiles(string path, List<string> roots, IProjects projects) =>
        File.Exists(path) ? OwnerOf(path, roots, projects)
        : roots.Exists(root => root == path || IsUnder(root, path)) ? null
        : OwnerOf(Path.Combine(path, "*"), roots, projects);

    /// <summary>Returns the project that may import a file; null if the file is outside the roots.</summary>
    private static string? OwnerOf(string file, List<string> roots, IProjects projects)
    {
        string? owner = null;
        foreach (var root in roots.Where(root => IsUnder(file, root)))
        {
            var parts = Path.GetRelativePath(root, file).Split(Path.DirectorySeparatorChar);
            if (parts.Length > 1 && !HasExactName(root, parts[0]))
                return null;

            // Roots may be nested, and a project's folder under any of them is the project's.
            if (
                parts is [var folder and not ProjectSnapshot.DefaultName, _, ..]
                && projects.Exists(folder)
            )
                return folder;
            owner = ProjectSnapshot.DefaultName;
        }
        return owner;
    }

    // Windows and macOS open a project's folder under other spellings too, which would pass for the default project's.
    private static bool HasExactName(string root, string folder) =>
        HostPlatform.HasLinuxFacilities
        || Directory.EnumerateDirectories(root).Any(path => Path.GetFileName(path) == folder);

    private static bool IsUnder(string path, string root) =>
        path.StartsWith(
            Path.EndsInDirectorySeparator(root) ? root : root + Path.DirectorySeparatorChar,
            StringComparison.Ordinal
        );

    // Resolves every link in a path; returns null if a segment does not exist.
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
            // A link's target path may itself contain links.
            if (info.ResolveLinkTarget(returnFinalTarget: true) is not { Exists: true } target)
                return null;
            if (Follow(target.FullName) is not { } followed)
                return null;
            current = followed;
        }
        return current;
    }
}
