using System.IO.Compression;
using System.IO.Enumeration;
using OrleansMl.Contracts;

namespace OrleansMl.Client.Code;

/// <summary>Packs a folder of code, leaving out hidden files, caches, virtual environments and files that match <c>.omlignore</c>.</summary>
internal static class CodeFolder
{
    private const string IgnoreFile = ".omlignore";
    private const long MaxBytes = 1L << 30;
    private const int MaxDepth = 32;
    private const int MaxFilesNamed = 3;

    private static readonly string[] AlwaysIgnored =
    [
        ".*",
        "__pycache__",
        "node_modules",
        "mlruns",
        "oml-data",
    ];
    private static readonly string[] DefaultEntries = ["main.py", "__main__.py"];

    /// <summary>Returns the file that runs if the caller does not name a file.</summary>
    public static string FindEntry(string path)
    {
        if (!Directory.Exists(path))
            return Path.GetFileName(path);
        return Array.Find(DefaultEntries, name => File.Exists(Path.Combine(path, name)))
            ?? throw new InvalidInputException(
                $"The folder '{path}' has no main.py. Name the file to run with --entry."
            );
    }

    /// <summary>Returns the folder as a ZIP file. Symbolic links are replaced by their targets.</summary>
    public static byte[] Pack(string folder)
    {
        var ignoreFile = Path.Combine(folder, IgnoreFile);
        var patterns = (File.Exists(ignoreFile) ? File.ReadAllLines(ignoreFile) : [])
            .Select(line => line.Trim().Trim('/'))
            .Where(line => line.Length > 0 && !line.StartsWith('#'))
            .Concat(AlwaysIgnored)
            .ToList();
        var files = List(new DirectoryInfo(folder), "", patterns).ToList();
        if (files.Sum(file => file.Info.Length) > MaxBytes)
            throw new InvalidInputException(
                $"The folder '{folder}' holds more than 1 GiB. Exclude data files by listing them in {IgnoreFile}. The largest files are {string.Join(", ", files.OrderByDescending(file => file.Info.Length).Take(MaxFilesNamed).Select(file => file.Name))}."
            );

        using var zip = new MemoryStream();
        using (var archive = new ZipArchive(zip, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var (name, info) in files)
                archive.CreateEntryFromFile(info.FullName, name, CompressionLevel.Fastest);
        }
        return zip.ToArray();
    }

    private static IEnumerable<(string Name, FileInfo Info)> List(
        DirectoryInfo folder,
        string prefix,
        List<string> patterns
    )
    {
        if (prefix.Count(c => c == '/') > MaxDepth)
            throw new InvalidInputException(
                $"'{prefix}' is more than {MaxDepth} folders deep. Check for a symbolic link that forms a loop."
            );

        foreach (var entry in folder.EnumerateFileSystemInfos())
        {
            var name = prefix + entry.Name;
            if (
                patterns.Exists(pattern =>
                    Matches(
                        pattern,
                        pattern.Contains('/', StringComparison.Ordinal) ? name : entry.Name
                    )
                )
            )
                continue;

            if (entry is FileInfo file)
            {
                yield return (name, file);
            }
            else if (!IsPythonEnvironment(entry.FullName))
            {
                foreach (var nested in List((DirectoryInfo)entry, $"{name}/", patterns))
                    yield return nested;
            }
        }
    }

    private static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    private static bool IsPythonEnvironment(string folder) =>
        File.Exists(Path.Combine(folder, "pyvenv.cfg"))
        || Directory.Exists(Path.Combine(folder, "conda-meta"));
}
