using System.IO.Compression;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets;
using static System.FormattableString;

namespace OrleansMl.Data.Buckets;

/// <summary>Temporary copies of a folder's selected objects. Keys are never used as paths on disk.</summary>
internal sealed class DownloadedObjects(
    ObjectSelection selection,
    string folder,
    DataOptions options
) : ISourceContent
{
    private const int ConcurrentDownloads = 8;
    private const int ImagesPerRound = 256;

    private readonly ImportDirectory _directory = new(
        options.TemporaryDirectory ?? Path.GetTempPath()
    );
    private readonly List<DatasetSourceFile> _files = [];

    public IReadOnlyList<DatasetSourceFile> Files => _files;

    public IReadOnlyList<string> Notes => selection.Notes;

    public SourcePosition? GetPosition() => selection.Position;

    public async Task DownloadAsync(IBucket bucket, CancellationToken cancellationToken)
    {
        _files.AddRange(await DownloadAsync(bucket, selection.Tables, "table", cancellationToken));
        if (selection.Images.Count > 0)
            _files.Add(await ArchiveImagesAsync(bucket, cancellationToken));
    }

    public ValueTask DisposeAsync()
    {
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    // The importer reads image folders as ZIP files, the form in which clients upload them.
    private async Task<DatasetSourceFile> ArchiveImagesAsync(
        IBucket bucket,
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
            foreach (var image in await DownloadAsync(bucket, round, "image", cancellationToken))
            {
                await archive.CreateEntryFromFileAsync(
                    image.Path,
                    image.Name,
                    CompressionLevel.NoCompression,
                    cancellationToken
                );
                File.Delete(image.Path);
            }
        }

        var name = folder.Length == 0 ? "images" : folder.TrimEnd('/');
        return new DatasetSourceFile(name, path) { ImportedFolders = selection.ImportedFolders };
    }

    private async Task<DatasetSourceFile[]> DownloadAsync(
        IBucket bucket,
        IReadOnlyList<BucketObject> objects,
        string extension,
        CancellationToken cancellationToken
    )
    {
        var files = new DatasetSourceFile[objects.Count];
        await Parallel.ForAsync(
            0,
            objects.Count,
            new ParallelOptions
            {
                MaxDegreeOfParallelism = ConcurrentDownloads,
                CancellationToken = cancellationToken,
            },
            async (i, token) =>
            {
                var listed = objects[i];
                files[i] = new(
                    listed.Key,
                    Path.Combine(_directory.Path, Invariant($"{i}.{extension}"))
                )
                {
                    IsObjectKey = true,
                };
                await using var file = File.Create(files[i].Path);
                await bucket.DownloadAsync(listed with { Key = folder + listed.Key }, file, token);
            }
        );
        return files;
    }
}
