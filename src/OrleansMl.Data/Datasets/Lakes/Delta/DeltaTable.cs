using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Partitions;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Lakes.Delta;

/// <summary>The newest version of a Delta Lake table, replayed from its log.</summary>
internal sealed class DeltaTable
{
    private readonly IFolder _folder;
    private readonly DeltaLogFiles _log;

    private DeltaTable(IFolder folder, DeltaLogFiles log, IEnumerable<DeltaActions> history)
    {
        _folder = folder;
        _log = log;

        Dictionary<string, DeltaFile> files = [];
        JsonElement? protocol = null;
        JsonElement? metadata = null;
        foreach (var actions in history)
        {
            protocol = actions.Protocol ?? protocol;
            metadata = actions.Metadata ?? metadata;
            // A commit that replaces a deletion vector removes and adds the same path, in any order.
            foreach (var removed in actions.Removed)
            {
                if (files.GetValueOrDefault(removed.Path)?.DeletionsId == removed.DeletionsId)
                    files.Remove(removed.Path);
            }
            foreach (var added in actions.Added)
                files[added.Path] = added;
        }

        Files = [.. files.Values.OrderBy(file => file.Path, StringComparer.Ordinal)];
        try
        {
            Schema = new DeltaSchema(
                Name,
                protocol ?? throw new InvalidDataException("it has no protocol action"),
                metadata ?? throw new InvalidDataException("it has no metaData action")
            );
        }
        catch (Exception error) when (DeltaActions.IsMalformed(error))
        {
            throw new InvalidInputException(
                $"The log of the Delta Lake table '{Name}' is damaged: {error.Message}",
                error
            );
        }
    }

    public string Name => _folder.Name;

    public long Version => _log.Version;

    public DeltaSchema Schema { get; }

    /// <summary>The current data files, ordered by path.</summary>
    public IReadOnlyList<DeltaFile> Files { get; private set; }

    public IEnumerable<string> Notes =>
        Schema
            .Partitions.Where(column =>
                column.Type is "timestamp"
                && Files.Any(file => ValueOf(file, column) is [.., not 'Z'])
            )
            .Select(column =>
                $"the partition values of '{column.Name}' have no time zone, and were read as UTC"
            )
            .Prepend(Invariant($"read version {Version} of the Delta Lake table"));

    /// <summary>Returns null if the folder has no log.</summary>
    /// <exception cref="InvalidInputException">The log is damaged, or the table needs an unsupported feature.</exception>
    public static async Task<DeltaTable?> OpenAsync(
        IFolder folder,
        CancellationToken cancellationToken
    )
    {
        var listing = await folder.ListAsync(DeltaLogFiles.Folder, cancellationToken);
        if (listing.Count == 0)
            return null;

        var log = await DedicatedThread.RunAsync(
            () => new DeltaLogFiles(folder.Name, listing),
            cancellationToken
        );
        var checkpoint = await ReadAsync(folder, log.Checkpoint, cancellationToken);
        var sidecars = await ReadAsync(
            folder,
            [.. checkpoint.SelectMany(part => part.Sidecars).Select(log.FindSidecar)],
            cancellationToken
        );
        var commits = await ReadAsync(folder, log.Commits, cancellationToken);
        return await DedicatedThread.RunAsync(
            () => new DeltaTable(folder, log, [.. checkpoint, .. sidecars, .. commits]),
            cancellationToken
        );
    }

    /// <summary>Keeps only the files of a partition. Their values decide, because a table need not store them in such folders.</summary>
    /// <param name="folders">A path below the table's folder, such as <c>region=north/</c>.</param>
    /// <exception cref="InvalidInputException">The path does not name a partition.</exception>
    public void SelectPartition(string folders)
    {
        var names = folders.Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (!names.All(LakePaths.IsPartitionFolder))
            throw NoPartition();

        foreach (var (column, value) in PartitionColumn.Parse(folders))
        {
            var field = Schema.Partitions.FirstOrDefault(field => field.Name == column)
                ?? throw NoPartition();
            var wanted = DeltaTypes.Parse(field, value, Name);
            Files =
            [
                .. Files.Where(file =>
                    Equals(DeltaTypes.Parse(field, ValueOf(file, field), file.Path), wanted)
                ),
            ];
        }

        InvalidInputException NoPartition() =>
            LakePaths.Reject($"{Name}/{folders}".Trim('/'), Name, LakePaths.Delta);
    }

    /// <exception cref="InvalidInputException">There are none.</exception>
    public IReadOnlyList<DeltaFile> RequireFiles() =>
        Files.Count > 0
            ? Files
            : throw new InvalidInputException(
                Invariant(
                    $"Expected rows in version {Version} of the Delta Lake table '{Name}', or in the selected partition, got none."
                )
            );

    /// <summary>Reads the commits after a version; none if the log no longer has them all.</summary>
    public Task<List<DeltaActions>> ReadCommitsAfterAsync(
        long version,
        CancellationToken cancellationToken
    ) => ReadAsync(_folder, _log.FindCommitsAfter(version) ?? [], cancellationToken);

    /// <summary>Fetches data files, and describes each so that it can be read alone.</summary>
    public async Task<List<DatasetSourceFile>> FetchAsync(
        IReadOnlyList<DeltaFile> files,
        DataOptions limits,
        CancellationToken cancellationToken
    )
    {
        if (files.Count == 0)
            return [];
        if (files.Count > limits.MaxFiles)
            throw new InvalidInputException(
                Invariant(
                    $"Expected at most {limits.MaxFiles:N0} new files in the Delta Lake table '{Name}' (Data:{nameof(limits.MaxFiles)}), got {files.Count:N0}. Compact the table."
                )
            );

        // Listed after the log, so that every committed file is there.
        var listing = (await _folder.ListAsync("", cancellationToken)).ToDictionary(f => f.Key);
        List<BucketObject> needed =
        [
            .. files
                .Select(file => file.Path)
                .Union(files.Select(file => file.Deletions?.Path).OfType<string>())
                .Select(key => listing.GetValueOrDefault(key) ?? throw NotFound(key)),
        ];
        var paths = needed
            .Select(listed => listed.Key)
            .Zip(await _folder.FetchAsync(needed, cancellationToken))
            .ToDictionary();
        return await DedicatedThread.RunAsync(
            () => files.Select(file => Describe(file, paths)).ToList(),
            cancellationToken
        );
    }

    private static string? ValueOf(DeltaFile file, DeltaField field) =>
        file.PartitionValues?.GetValueOrDefault(field.PhysicalName);

    private static async Task<List<DeltaActions>> ReadAsync(
        IFolder folder,
        IReadOnlyList<BucketObject> files,
        CancellationToken cancellationToken
    )
    {
        var paths = await folder.FetchAsync(files, cancellationToken);
        return await DedicatedThread.RunAsync(
            () =>
                files
                    .Zip(paths, (file, path) =>
                        DeltaActions.Read($"{folder.Name}/{file.Key}", path, cancellationToken)
                    )
                    .ToList(),
            cancellationToken
        );
    }

    private DatasetSourceFile Describe(DeltaFile file, Dictionary<string, string> paths)
    {
        var values = Schema.Partitions.ToDictionary(f => f.Name, field => ValueOf(file, field));
        var described = new DatasetSourceFile(file.Path, paths[file.Path]) { IsInFolder = true };
        return described with
        {
            Delta = new DeltaFileLayout(Schema.Fields, values)
            {
                DeletedRows = file.Deletions?.Read(described, key => paths[key]),
            },
        };
    }

    private InvalidInputException NotFound(string key) =>
        new(
            key.StartsWith('/') || key.Contains(":/", StringComparison.Ordinal)
                ? $"The Delta Lake table '{Name}' refers to '{key}' by an absolute path, as a shallow clone does. Only files in the table's own folder are read. Import the original table or a deep clone."
                : Invariant(
                    $"Version {Version} of the Delta Lake table '{Name}' needs the file '{key}', which was not found. It may have been vacuumed, or not copied."
                )
        );
}
