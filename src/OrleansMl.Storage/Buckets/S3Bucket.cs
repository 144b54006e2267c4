using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Artifacts;

namespace OrleansMl.Storage.Buckets;

internal sealed class S3Bucket(IAmazonS3 client, ResolvedConnection connection) : IBucket
{
    // S3 allows 10,000 parts, so an object can have about 160 GB.
    private const int PartBytes = 16 << 20;

    private readonly string _bucket = connection.Options.Bucket!;
    private readonly string _root = BucketPaths.AsFolder(connection.Options.Prefix);

    public async IAsyncEnumerable<BucketObject> ListAsync(
        string prefix,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var request = new ListObjectsV2Request { BucketName = _bucket, Prefix = _root + prefix };
        ListObjectsV2Response page;
        do
        {
            page = await CallAsync($"list '{prefix}'", () =>
                client.ListObjectsV2Async(request, cancellationToken)
            );
            foreach (var listed in page.S3Objects ?? [])
                yield return new BucketObject(
                    listed.Key[_root.Length..],
                    listed.Size ?? 0,
                    listed.ETag
                );
            request.ContinuationToken = page.NextContinuationToken;
        } while (page.IsTruncated is true);
    }

    public Task<BucketObject?> FindAsync(string key, CancellationToken cancellationToken) =>
        CallAsync<BucketObject?>($"read '{key}'", async () =>
        {
            try
            {
                var head = await client.GetObjectMetadataAsync(
                    _bucket,
                    _root + key,
                    cancellationToken
                );
                return new BucketObject(key, head.ContentLength, head.ETag);
            }
            catch (AmazonS3Exception error) when (error.StatusCode is HttpStatusCode.NotFound)
            {
                return null;
            }
        });

    public Task DownloadAsync(
        BucketObject listed,
        Stream target,
        CancellationToken cancellationToken
    ) => CallAsync($"read '{listed.Key}'", async () =>
        {
            var request = new GetObjectRequest
            {
                BucketName = _bucket,
                Key = _root + listed.Key,
                EtagToMatch = listed.ETag,
                // Without a range, the SDK compares the content's MD5 with the ETag, which many servers compute differently.
                ByteRange = listed.Bytes > 0 ? new ByteRange("bytes=0-") : null,
            };
            using var response = await client.GetObjectAsync(request, cancellationToken);
            await response.ResponseStream.CopyToAsync(target, cancellationToken);
            return true;
        });

    public async Task UploadAsync(
        string key,
        IAsyncEnumerable<ReadOnlyMemory<byte>> content,
        CancellationToken cancellationToken
    )
    {
        var action = $"write '{key}'";
        var started = await CallAsync(action, () =>
            client.InitiateMultipartUploadAsync(_bucket, _root + key, cancellationToken)
        );
        var upload = new CompleteMultipartUploadRequest
        {
            BucketName = _bucket,
            Key = _root + key,
            UploadId = started.UploadId,
            PartETags = [],
        };
        try
        {
            await foreach (var part in UploadPart.JoinAsync(content, PartBytes, cancellationToken))
                upload.PartETags.Add(
                    await CallAsync(action, () => SendPartAsync(upload, part, cancellationToken))
                );
            await CallAsync(action, () =>
                client.CompleteMultipartUploadAsync(upload, cancellationToken)
            );
        }
        catch
        {
            // The original error matters more than a failed cleanup.
            Task abort = client.AbortMultipartUploadAsync(
                _bucket,
                upload.Key,
                upload.UploadId,
                CancellationToken.None
            );
            await abort.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    public void Dispose() => client.Dispose();

    private async Task<PartETag> SendPartAsync(
        CompleteMultipartUploadRequest upload,
        UploadPart part,
        CancellationToken cancellationToken
    )
    {
        await using var content = part.OpenRead();
        var number = upload.PartETags.Count + 1;
        var request = new UploadPartRequest
        {
            BucketName = _bucket,
            Key = upload.Key,
            UploadId = upload.UploadId,
            PartNumber = number,
            MD5Digest = await ContentMd5.ComputeAsync(
                _bucket,
                content,
                content.Length,
                cancellationToken
            ),
            InputStream = content,
            UseChunkEncoding = false,
        };

        var response = await client.UploadPartAsync(request, cancellationToken);
        return new PartETag(number, response.ETag);
    }

    private async Task<T> CallAsync<T>(string action, Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (Exception error)
            when (error
                    is AmazonServiceException
                        or AmazonClientException
                        or HttpRequestException
                        or SocketException
                        or TimeoutException
                        or IOException
                && !DiskSpace.IsFull(error)
            )
        {
            throw Translate($"Connection '{connection}' cannot {action}", error);
        }
    }

    private static Exception Translate(string failure, Exception error) =>
        error switch
        {
            AmazonServiceException { StatusCode: HttpStatusCode.PreconditionFailed }
            or AmazonServiceException { ErrorCode: "NoSuchKey" } => BucketErrors.Changed(failure),
            AmazonServiceException { StatusCode: >= HttpStatusCode.Ambiguous } failed =>
                BucketErrors.FromStatus(
                    failure,
                    (int)failed.StatusCode,
                    failed.ErrorCode,
                    "bucket, region, access key and permissions"
                ),
            _ => BucketErrors.Unreachable(failure, error),
        };
}
