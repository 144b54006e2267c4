using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Data.Datasets.Lakes.Delta;

namespace OrleansMl.Data.Buckets;

/// <summary>Downloads the new and changed objects under a prefix, which are then imported like uploaded files.</summary>
internal sealed class BucketConnector(IBuckets buckets, IOptions<DataOptions> options) : IConnector
{
    /// <summary>A table's metadata shows among the first objects of its folder, whereas an unrelated folder of that name can be huge.</summary>
    private const int MaxProbedObjects = 1_000;

    public bool Supports(ConnectionType type) => type.IsBucket();

    public async Task TestAsync(ResolvedConnection connection, CancellationToken cancellationToken)
    {
        using var bucket = buckets.Open(connection);
        await bucket.ListAsync("", cancellationToken).AnyAsync(cancellationToken);
    }

    public async Task<ISourceContent> OpenAsync(
        SourceRequest request,
        CancellationToken cancellationToken
    )
    {
        var prefix = request.Source.Prefix ?? "";
        BucketPaths.Check(prefix, "prefix");

        using var bucket = buckets.Open(request.Connection);
        var ledger = await ObjectLedger.OpenAsync(request, cancellationToken);
        var content = new DownloadedObjects(request, ledger, options.Value);
        try
        {
            await DownloadAsync(bucket, prefix, content, cancellationToken);
            return content;
        }
        catch
        {
            await content.DisposeAsync();
            throw;
        }
    }

    private async Task DownloadAsync(
        IBucket bucket,
        string prefix,
        DownloadedObjects content,
        CancellationToken cancellationToken
    )
    {
        var root = BucketPaths.AsFolder(prefix);
        var folder = Open(root);
        if (await DeltaTable.OpenAsync(folder, cancellationToken) is { } table)
        {
            await content.DownloadAsync(table, partition: "", cancellationToken);
            return;
        }

        if (
            await FindTableAboveAsync(bucket, root, content, cancellationToken) is var (top, format)
        )
        {
            var outer = (
                format is LakePaths.Delta
                    ? await DeltaTable.OpenAsync(Open(top), cancellationToken)
                    : null
            ) ?? throw LakePaths.Reject(prefix, top.TrimEnd('/'), format);
            await content.DownloadAsync(outer, root[top.Length..], cancellationToken);
            return;
        }

        // A prefix is a folder, or else the key of a single object.
        var listing = await folder.ListAsync("", cancellationToken);
        var key = prefix.TrimStart('/');
        if (
            listing.Count == 0
            && key != root
            && await bucket.FindAsync(key, cancellationToken) is { } single
        )
        {
            root = ObjectLedger.FolderOf(key);
            folder = Open(root);
            listing = [single with { Key = key[root.Length..] }];
        }
        await content.DownloadAsync(folder, listing, cancellationToken);

        BucketFolder Open(string path) => new(bucket, path, content.Directory, options.Value);
    }

    private static async Task<(string Folder, string Format)?> FindTableAboveAsync(
        IBucket bucket,
        string folder,
        DownloadedObjects content,
        CancellationToken cancellationToken
    )
    {
        while (folder.Length > 0)
        {
            folder = ObjectLedger.FolderOf(folder[..^1]);
            try
            {
                foreach (var name in LakePaths.MetadataFolders)
                await foreach (
                    var listed in bucket
                        .ListAsync($"{folder}{name}/", cancellationToken)
                        .Take(MaxProbedObjects)
                )
                {
                    if (LakePaths.FindTable(listed.Key[folder.Length..]) is ("", var format))
                        return (folder, format);
                }
            }
            catch (InvalidInputException)
            {
                // The credentials may be limited to the prefix. If they are wrong, listing the prefix has failed already.
                content.AddNote(
                    "the folders above the prefix cannot be listed, so it was not checked whether they hold a Delta Lake, Hudi or Iceberg table"
                );
                return null;
            }
        }
        return null;
    }
}
