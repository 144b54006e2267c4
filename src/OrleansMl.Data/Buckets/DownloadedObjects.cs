using System.IO.Compression;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets;
using OrleansMl.Data.Datasets.Lakes.Delta;
using static System.FormattableString;

namespace OrleansMl.Data.Buckets;

/// <summary>Temporary copies of the objects that an import or sync must read.</summary>
internal sealed class DownloadedObjects(
    SourceRequest request,
    ObjectLedger ledger,
    DataOptions limits
) : ISourceContent
{
    private const int ImagesPerRound = 256;

    private readonly ImportDirectory _directory = new(
        limits.TemporaryDirectory ?? Path.GetTempPath()
    );
    private readonly List<DatasetSourceFile> _files = [];
    private readonly List<string> _notes = [];

    public string Directory => _directory.Path;

    public IReadOnlyList<DatasetSourceFile> Files => _files;

    public IReadOnlyList<string> Notes => _notes;

    public SourceChanges? Changes => ledger.Changes;

    public long? TableVersion => ledger.Table?.Version;

    // A blocked version may have skipped a column that the dataset has.
    private IEnumerable<string> StoredColumns =>
        request.Parent?.Schema.Select(column => column.Name) ?? [];

    public void AddNote(string note) => _notes.Add(note);

    public void JoinSources(IReadOnlyDictionary<string, string> names) => ledger.Rename(names);

    public void SkipColumns(IEnumerable<string> names) => ledger.SkippedColumns.UnionWith(names);

    public SourcePosition? GetPosition() => ledger.ToPosition();

    /// <param name="partition">The folders of the prefix below the table's.</param>
    public async Task DownloadAsync(
        DeltaTable table,
        string partition,
        CancellationToken cancellationToken
    )
    {
        table.SelectPartition(partition);

        var files = table.RequireFiles().ToDictionary(file => file.Path);
        var state = DeltaPosition.Of(table);
        List<BucketObject> current = [.. files.Values.Select(state.Identify)];
        if (ledger.Table is { } earlier)
        {
            earlier.RequireColumnsIn(state, table.Name);
            if (earlier.Id == state.Id && ledger.HasLost(current))
                state.FollowCompactions(
                    await table.ReadCommitsAfterAsync(earlier.Version, cancellationToken),
                    ledger
                );
        }

        ledger.Table = state;
        var unread = await DedicatedThread.RunAsync(
            () => ledger.Follow(current),
            cancellationToken
        );
        _notes.AddRange(table.Notes);
        AddFiles(
            await table.FetchAsync(
                [.. unread.Select(listed => files[listed.Key])],
                limits,
                cancellationToken
            )
        );
    }

    public async Task DownloadAsync(
        BucketFolder folder,
        IReadOnlyList<BucketObject> listing,
        CancellationToken cancellationToken
    )
    {
        var selection = await DedicatedThread.RunAsync(
            () => new ObjectSelection(folder.Name, listing, request, ledger),
            cancellationToken
        );
        if (selection.Tables.Count > limits.MaxFiles)
            throw new InvalidInputException(
                Invariant(
                    $"Expected at most {limits.MaxFiles:N0} new table files under '{folder.Name}' (Data:{nameof(limits.MaxFiles)}), got {selection.Tables.Count:N0}."
                )
            );
        folder.RequireRoom(selection.Tables.Concat(selection.Images));

        _notes.AddRange(selection.Notes);
        if (selection.Tables.Count > 0)
            _notes.AddRange(
                from name in folder.Name.Split('/')
                where LakePaths.IsPartitionFolder(name)
                select $"'{name.Split('=')[0]}' was not read from the folder names: it is part of the prefix"
            );

        var paths = await folder.FetchAsync(selection.Tables, cancellationToken);
        AddFiles(
            selection.Tables.Zip(paths, (listed, path) => new DatasetSourceFile(listed.Key, path))
        );
        if (selection.Images.Count > 0)
            _files.Add(await ArchiveImagesAsync(folder, selection, cancellationToken));
    }

    public ValueTask DisposeAsync()
    {
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    private void AddFiles(IEnumerable<DatasetSourceFile> files) =>
        _files.AddRange(
            files.Select(file =>
                file with
                {
                    IsObjectKey = true,
                    SkippedColumns = [.. ledger.SkippedColumns.Except(StoredColumns)],
                    Source = ledger.SourceOf(file.Name),
                }
            )
        );

    // The importer reads image folders as ZIP files, the form in which clients upload them.
    private async Task<DatasetSourceFile> ArchiveImagesAsync(
        BucketFolder folder,
        ObjectSelection selection,
        CancellationToken cancellationToken
    )
    {
        var path = Path.Combine(_directory.Path, "images.zip");
        await using var archive = await ZipFile.OpenAsync(
            path,
            ZipArchiveMode.Create,
            cancellationToken
        );
        foreach (var round in selection.Images.Chunk(ImagesPerRound))
        {
            foreach (
                var (image, copy) in round.Zip(await folder.FetchAsync(round, cancellationToken))
            )
            {
                await archive.CreateEntryFromFileAsync(
                    copy,
                    image.Key,
                    CompressionLevel.NoCompression,
                    cancellationToken
                );
                File.Delete(copy);
            }
        }

        var name = folder.Name.Length == 0 ? "images" : folder.Name;
        return new DatasetSourceFile(name, path)
        {
            IsObjectKey = true,
            ImportedFolders = selection.ImportedFolders,
        };
    }
}
