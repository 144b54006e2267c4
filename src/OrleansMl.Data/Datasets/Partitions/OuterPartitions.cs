using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets.Partitions;

/// <summary>
/// Decides which <c>name=value</c> folders above the imported paths become columns. A file that merely lies in such a folder must not gain
/// a column, and an append must not gain one that its dataset lacks.
/// </summary>
internal sealed class OuterPartitions
{
    private readonly HashSet<string> _columns;

    /// <param name="paths">The files and folders with the partition folders above them. A folder ends with a slash.</param>
    public OuterPartitions(DatasetImportRequest request, IReadOnlyList<string> paths)
    {
        var folders = paths.Select(path => FoldersOf(path).ToList()).ToList();
        var differ = folders.Exists(each => !each.SequenceEqual(folders[0]));
        var names = folders.SelectMany(each => each.Select(ColumnOf)).Distinct().ToList();
        _columns =
        [
            .. names.Where(name =>
                folders.TrueForAll(each => each.Count(folder => ColumnOf(folder) == name) == 1)
                && (
                    request.AppendTo?.Schema.Any(column => column.Name == name)
                    ?? (differ || request.ColumnKinds.ContainsKey(name))
                )
            ),
        ];

        foreach (var name in names.Except(_columns))
        {
            var reason =
                request.AppendTo is not null && request.AppendTo.Schema.All(c => c.Name != name)
                    ? "the dataset has no such column"
                : differ ? "not every file has exactly one such folder"
                : $"it is the same for all files; to add it, import the table's folder or set its type (--column {name}=text)";
            Notes.Add(
                $"{(differ ? "warning: " : "")}'{name}' was not read from the folder names: {reason}"
            );
        }
    }

    public bool AddsColumns => _columns.Count > 0;

    public List<string> Notes { get; } = [];

    /// <summary>Removes the partition folders that do not become columns from a path.</summary>
    public string Apply(string path)
    {
        var parts = path.Split('/');
        var kept = parts
            .SkipLast(1)
            .Where(part => !LakePaths.IsPartitionFolder(part) || _columns.Contains(ColumnOf(part)));
        return string.Join('/', kept.Append(parts[^1]));
    }

    private static IEnumerable<string> FoldersOf(string path) =>
        path.Split('/').SkipLast(1).Where(LakePaths.IsPartitionFolder);

    private static string ColumnOf(string folder) =>
        Uri.UnescapeDataString(folder.Split('=', 2)[0]);
}
