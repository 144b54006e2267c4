using System.Buffers;
using Azure;
using Azure.Identity;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using OrleansMl.Storage.Entra;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts.Blobs;

/// <summary>Stores artifacts as block blobs in a container of Azure Blob Storage.</summary>
internal sealed class BlobArtifactStore(
    BlobContainerClient container,
    string prefix,
    LocalArtifactStore staging
) : ObjectArtifactStore(prefix, staging)
{
    // The query can hold a shared access signature.
    protected override string Place =>
        $"the container {container.Uri.GetLeftPart(UriPartial.Path)}";

    /// <summary>Opens the store. Its signature has none of Azure's types, so that callers do not load them for other stores.</summary>
    /// <param name="hostClient">The host's <see cref="BlobServiceClient"/>, which replaces the configured account.</param>
    public static ObjectArtifactStore Open(
        BlobArtifactOptions options,
        object? hostClient,
        EntraIdentities identities,
        LocalArtifactStore staging
    )
    {
        var seconds = options.TimeoutSeconds;
        var account = (BlobServiceClient?)hostClient
            ?? (
                options.Endpoint is { } endpoint
                    ? BlobClients.Create(endpoint, identities.OfSilo().Credential, seconds)
                    : BlobClients.TryCreate(options.ConnectionString, seconds)!
            );
        return new BlobArtifactStore(
            account.GetBlobContainerClient(options.Container),
            options.Prefix,
            staging
        );
    }

    protected override async Task UploadAsync(
        string key,
        StagedArtifact staged,
        CancellationToken cancellationToken
    )
    {
        var upload = new BlockUpload(container.GetBlockBlobClient(key));
        var content = staged.OpenRead();
        var left = staged.Bytes;
        var buffer = ArrayPool<byte>.Shared.Rent((int)Math.Min(left, BlockUpload.BlockBytes));
        do
        {
            var block = new ArraySegment<byte>(
                buffer,
                0,
                (int)Math.Min(left, BlockUpload.BlockBytes)
            );
            await content.ReadExactlyAsync(block, cancellationToken);
            left -= block.Count;
            await upload.SendAsync(new UploadPart(block, IsLast: left == 0), cancellationToken);
        } while (left > 0);

        // Not after a failure, because an aborted request may still be reading it.
        ArrayPool<byte>.Shared.Return(buffer);
    }

    protected override async Task<StoredObject?> FindObjectAsync(
        string key,
        CancellationToken cancellationToken
    )
    {
        try
        {
            BlobProperties blob = await container
                .GetBlobClient(key)
                .GetPropertiesAsync(conditions: null, cancellationToken);
            return new StoredObject(key, blob.ContentLength, blob.LastModified);
        }
        catch (RequestFailedException error) when (IsMissingBlob(error))
        {
            return null;
        }
    }

    protected override async Task<Stream?> OpenRangeAsync(
        string key,
        long offset,
        long length,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var range = new BlobDownloadOptions { Range = new HttpRange(offset, length) };
            var download = await container
                .GetBlobClient(key)
                .DownloadStreamingAsync(range, cancellationToken);
            return download.Value.Content;
        }
        catch (RequestFailedException error) when (IsMissingBlob(error))
        {
            return null;
        }
    }

    protected override async Task<(IEnumerable<StoredObject> Page, string? Next)> ListPageAsync(
        string keyPrefix,
        string? marker,
        CancellationToken cancellationToken
    )
    {
        var page = await container
            .GetBlobsAsync(new GetBlobsOptions { Prefix = keyPrefix }, cancellationToken)
            .AsPages(marker)
            .FirstAsync(cancellationToken);
        return (
            page.Values.Select(blob => new StoredObject(
                blob.Name,
                blob.Properties.ContentLength ?? 0,
                blob.Properties.LastModified
            )),
            page.ContinuationToken
        );
    }

    protected override async Task<bool> DeleteObjectAsync(
        string key,
        DateTimeOffset storedAt,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await container
                .GetBlobClient(key)
                .DeleteIfExistsAsync(
                    DeleteSnapshotsOption.IncludeSnapshots,
                    new BlobRequestConditions { IfUnmodifiedSince = storedAt },
                    cancellationToken
                );
            return true;
        }
        catch (RequestFailedException error) when (error.ErrorCode == BlobErrorCode.ConditionNotMet)
        {
            return false;
        }
    }

    protected override bool IsServiceError(Exception error) => BlobClients.IsServiceError(error);

    protected override string Explain(Exception error) =>
        BlobClients.Unwrap(error) switch
        {
            AuthenticationFailedException failed =>
                $"Microsoft Entra ID issued no token: {EntraCredentials.Describe(failed)} Check Storage:Entra.",
            RequestFailedException { Status: 401 or 403 } denied => Invariant(
                $"the server returned {denied.Status} {denied.ErrorCode}. Check the credentials and the account's firewall. An Entra identity needs the role {BlobClients.Role}."
            ),
            RequestFailedException { Status: > 0 } failed => Invariant(
                $"the server returned {failed.Status} {failed.ErrorCode}. Check that the container exists."
            ),
            var other => $"{other.Message} Check the account's address.",
        };

    // A missing container must not look like an empty one.
    private static bool IsMissingBlob(RequestFailedException error) =>
        error.ErrorCode == BlobErrorCode.BlobNotFound;
}
