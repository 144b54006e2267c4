using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using static System.FormattableString;

namespace OrleansMl.Data.Buckets;

/// <summary>Downloads the new objects under a prefix, which are then imported like uploaded files.</summary>
internal sealed class BucketConnector(IBuckets buckets, IOptions<DataOptions> options) : IConnector
{
    private readonly DataOptions _limits = options.Value;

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
        var (folder, listing) = await ListAsync(bucket, prefix, cancellationToken);
        var selection = await Task.Factory.StartNew(
            () => new ObjectSelection(listing, request),
            cancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        CheckLimits(selection, prefix);

        var content = new DownloadedObjects(selection, folder, _limits);
        try
        {
            await content.DownloadAsync(bucket, cancellationToken);
            return content;
        }
        catch
        {
            await content.DisposeAsync();
            throw;
        }
    }

    /// <summary>Lists a folder, or else the single object with that key. The returned keys are relative to the returned folder.</summary>
    private async Task<(string Folder, List<BucketObject> Listing)> ListAsync(
        IBucket bucket,
        string prefix,
        CancellationToken cancellationToken
    )
    {
        var folder = BucketPaths.AsFolder(prefix);
        var listing = await bucket
            .ListAsync(folder, cancellationToken)
            .Where(listed => listed.Key is [.., not '/'])
            .Take(_limits.MaxBucketObjects + 1)
            .ToListAsync(cancellationToken);
        if (listing.Count > _limits.MaxBucketObjects)
            throw new InvalidInputException(
                Invariant(
                    $"Expected at most {_limits.MaxBucketObjects:N0} objects under '{prefix}' (Data:{nameof(_limits.MaxBucketObjects)}), got more. Import a subfolder."
                )
            );

        var key = prefix.TrimStart('/');
        if (
            listing.Count == 0
            && key != folder
            && await bucket.ListAsync(key, cancellationToken).FirstOrDefaultAsync(cancellationToken)
                is { } first
            && first.Key == key
        )
        {
            folder = ObjectLedger.FolderOf(key);
            listing = [first];
        }

        return (
            folder,
            listing.ConvertAll(listed => listed with { Key = listed.Key[folder.Length..] })
        );
    }

    private void CheckLimits(ObjectSelection selection, string prefix)
    {
        if (selection.Tables.Count > _limits.MaxFiles)
            throw new InvalidInputException(
                Invariant(
                    $"Expected at most {_limits.MaxFiles:N0} new table files under '{prefix}' (Data:{nameof(_limits.MaxFiles)}), got {selection.Tables.Count:N0}."
                )
            );

        var bytes = selection.Tables.Concat(selection.Images).Sum(listed => listed.Bytes);
        if (bytes > _limits.MaxBucketBytes)
            throw new InvalidInputException(
                Invariant(
                    $"Expected at most {_limits.MaxBucketBytes:N0} new bytes under '{prefix}' (Data:{nameof(_limits.MaxBucketBytes)}), got {bytes:N0}."
                )
            );
    }
}
