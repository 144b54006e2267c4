using System.Runtime.CompilerServices;
using Azure;
using Azure.Identity;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Artifacts.Blobs;
using OrleansMl.Storage.Entra;

namespace OrleansMl.Storage.Buckets;

/// <summary>A connection's container in Azure Blob Storage.</summary>
internal sealed partial class BlobBucket(
    BlobContainerClient container,
    ResolvedConnection connection,
    ILogger logger
) : IBucket
{
    private readonly string _root = BucketPaths.AsFolder(connection.Options.Prefix);

    public static IBucket Open(
        ResolvedConnection connection,
        EntraIdentities identities,
        ILogger logger
    )
    {
        var options = connection.Options;
        var seconds = new BlobArtifactOptions().TimeoutSeconds;
        try
        {
            var account = options.Endpoint is { } endpoint
                ? BlobClients.Create(endpoint, identities.Of(connection).Credential, seconds)
                : BlobClients.TryCreate(connection.RevealSecret()!, seconds)
                    ?? throw new ConflictException(
                        $"Connection '{connection}' cannot be used: its secret is not a storage account's connection string. Ask an administrator to correct it."
                    );
            return new BlobBucket(
                account.GetBlobContainerClient(options.Container),
                connection,
                logger
            );
        }
        catch (AccessTokenException error)
        {
            throw NoToken(connection, error, logger);
        }
    }

    public async IAsyncEnumerable<BucketObject> ListAsync(
        string prefix,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var request = new GetBlobsOptions { Prefix = _root + prefix, Traits = BlobTraits.Metadata };
        await using var blobs = container
            .GetBlobsAsync(request, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        var action = $"list '{prefix}'";
        while (await CallAsync(action, () => blobs.MoveNextAsync().AsTask(), cancellationToken))
        {
            // Data Lake Storage lists its directories as blobs.
            var blob = blobs.Current;
            if (
                blob.Metadata?.ContainsKey("hdi_isfolder") is true
                && blob.Properties.ContentLength is 0
            )
                continue;

            yield return new BucketObject(
                blob.Name[_root.Length..],
                blob.Properties.ContentLength ?? 0,
                blob.Properties.ETag!.Value.ToString("H")
            );
        }
    }

    // Azure lists by any prefix and in order, so the key itself comes first.
    public async Task<BucketObject?> FindAsync(string key, CancellationToken cancellationToken) =>
        await ListAsync(key, cancellationToken).FirstOrDefaultAsync(cancellationToken) is { } first
        && first.Key == key
            ? first
            : null;

    public Task DownloadAsync(
        BucketObject listed,
        Stream target,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            $"read '{listed.Key}'",
            async () =>
            {
                var unchanged = new BlobDownloadOptions
                {
                    Conditions = new BlobRequestConditions { IfMatch = new ETag(listed.ETag) },
                };
                using BlobDownloadStreamingResult download = await container
                    .GetBlobClient(_root + listed.Key)
                    .DownloadStreamingAsync(unchanged, cancellationToken);
                await download.Content.CopyToAsync(target, cancellationToken);
                return true;
            },
            cancellationToken
        );

    public async Task UploadAsync(
        string key,
        IAsyncEnumerable<ReadOnlyMemory<byte>> content,
        CancellationToken cancellationToken
    )
    {
        var upload = new BlockUpload(container.GetBlockBlobClient(_root + key));
        await foreach (
            var part in UploadPart.JoinAsync(content, BlockUpload.BlockBytes, cancellationToken)
        )
            await CallAsync(
                $"write '{key}'",
                async () =>
                {
                    await upload.SendAsync(part, cancellationToken);
                    return true;
                },
                cancellationToken
            );
    }

    // Azure's clients share one HTTP client.
    public void Dispose() { }

    private async Task<T> CallAsync<T>(
        string action,
        Func<Task<T>> call,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await call();
        }
        catch (Exception error)
            when (!cancellationToken.IsCancellationRequested
                && !DiskSpace.IsFull(error)
                && (
                    error is IOException or OperationCanceledException
                    || BlobClients.IsServiceError(error)
                )
            )
        {
            throw Translate(
                $"Connection '{connection}' cannot {action}",
                BlobClients.Unwrap(error)
            );
        }
    }

    private Exception Translate(string failure, Exception error) =>
        error switch
        {
            AuthenticationFailedException => NoToken(connection, error, logger),
            RequestFailedException { ErrorCode: "ConditionNotMet" or "BlobNotFound" } =>
                BucketErrors.Changed(failure),
            RequestFailedException { Status: >= 300 } failed => BucketErrors.FromStatus(
                failure,
                failed.Status,
                failed.ErrorCode,
                "container, credentials and roles"
            ),
            _ => BucketErrors.Unreachable(failure, error.InnerException ?? error),
        };

    private static ConflictException NoToken(
        ResolvedConnection connection,
        Exception error,
        ILogger logger
    )
    {
        LogFailure(logger, connection.Name, connection.Redact(EntraCredentials.Describe(error)));
        return new ConflictException(
            $"Connection '{connection}' failed: its Entra identity got no token. The silo's log has the details."
        );
    }

    [LoggerMessage(LogLevel.Warning, "Connection {Name} failed: {Detail}")]
    private static partial void LogFailure(ILogger logger, string name, string detail);
}
