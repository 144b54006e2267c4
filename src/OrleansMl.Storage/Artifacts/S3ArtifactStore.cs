using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Microsoft.Extensions.Logging;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// Stores artifacts in S3, with single or multipart uploads. The bucket's AbortIncompleteMultipartUpload lifecycle rule must remove parts
/// left by a crash.
/// </summary>
internal sealed partial class S3ArtifactStore(
    IAmazonS3 s3,
    S3ArtifactOptions options,
    LocalArtifactStore staging,
    ILogger<S3ArtifactStore> logger
) : ObjectArtifactStore(options.Prefix, staging), IDisposable
{
    protected override string Place =>
        $"the bucket '{options.Bucket}' at {options.Endpoint?.ToString() ?? options.Region}";

    private long PartBytes => (long)options.PartMebibytes << 20;

    public void Dispose() => s3.Dispose();

    protected override async Task UploadAsync(
        string key,
        StagedArtifact staged,
        CancellationToken cancellationToken
    )
    {
        if (staged.Bytes > PartBytes)
        {
            await PutPartsAsync(key, staged, cancellationToken);
            return;
        }

        await s3.PutObjectAsync(
            new PutObjectRequest
            {
                BucketName = options.Bucket,
                Key = key,
                MD5Digest = await ContentMd5.ComputeAsync(
                    options.Bucket,
                    staged.OpenRead(),
                    staged.Bytes,
                    cancellationToken
                ),
                InputStream = staged.OpenRead(),
                AutoCloseStream = false,
                UseChunkEncoding = false,
            },
            cancellationToken
        );
    }

    protected override async Task<StoredObject?> FindObjectAsync(
        string key,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var head = await s3.GetObjectMetadataAsync(
                new GetObjectMetadataRequest { BucketName = options.Bucket, Key = key },
                cancellationToken
            );
            return new StoredObject(key, head.ContentLength, head.LastModified?.ToUniversalTime());
        }
        catch (AmazonS3Exception e) when (e.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>Always requests a range. For whole objects the SDK compares the MD5 with the ETag, which many buckets and servers compute differently.</summary>
    protected override async Task<Stream?> OpenRangeAsync(
        string key,
        long offset,
        long length,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var response = await s3.GetObjectAsync(
                new GetObjectRequest
                {
                    BucketName = options.Bucket,
                    Key = key,
                    ByteRange = new ByteRange(offset, offset + length - 1),
                },
                cancellationToken
            );
            return response.ResponseStream;
        }
        catch (AmazonS3Exception e) when (e.StatusCode == HttpStatusCode.NotFound)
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
        var page = await s3.ListObjectsV2Async(
            new ListObjectsV2Request
            {
                BucketName = options.Bucket,
                // The caller ignores other objects of the folder.
                Prefix = S3Clients.IsDirectoryBucket(options.Bucket)
                    ? keyPrefix[..(keyPrefix.LastIndexOf('/') + 1)]
                    : keyPrefix,
                ContinuationToken = marker,
            },
            cancellationToken
        );
        return (
            (page.S3Objects ?? []).Select(entry => new StoredObject(
                entry.Key,
                entry.Size ?? 0,
                entry.LastModified?.ToUniversalTime()
            )),
            page.IsTruncated is true ? page.NextContinuationToken : null
        );
    }

    /// <summary>S3 has no atomic compare-and-delete, but the race window is far shorter than any grace period.</summary>
    protected override async Task<bool> DeleteObjectAsync(
        string key,
        DateTimeOffset storedAt,
        CancellationToken cancellationToken
    )
    {
        await s3.DeleteObjectAsync(
            new DeleteObjectRequest { BucketName = options.Bucket, Key = key },
            cancellationToken
        );
        return true;
    }

    protected override bool IsServiceError(Exception error) =>
        error is AmazonServiceException or AmazonClientException;

    protected override string Explain(Exception error) =>
        $"{error.Message} "
        + (
            error is AmazonS3Exception { StatusCode: HttpStatusCode.Forbidden }
                ? "Check the credentials (AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, or the IAM role). They must allow s3:GetObject, s3:PutObject, s3:DeleteObject and s3:AbortMultipartUpload on the bucket's objects. They must also allow s3:ListBucket on the bucket, or S3 returns 403 for missing objects. If the bucket is encrypted with a KMS key, they must allow kms:GenerateDataKey and kms:Decrypt on that key."
                : "Check the bucket, the credentials (AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY) and the endpoint."
        );

    private async Task PutPartsAsync(
        string key,
        StagedArtifact staged,
        CancellationToken cancellationToken
    )
    {
        var begun = await s3.InitiateMultipartUploadAsync(
            new InitiateMultipartUploadRequest { BucketName = options.Bucket, Key = key },
            cancellationToken
        );
        try
        {
            var content = staged.OpenRead();
            var parts = new List<PartETag>();
            while (parts.Count * PartBytes < staged.Bytes)
            {
                var offset = parts.Count * PartBytes;
                var bytes = Math.Min(PartBytes, staged.Bytes - offset);
                content.Position = offset;
                var digest = await ContentMd5.ComputeAsync(
                    options.Bucket,
                    content,
                    bytes,
                    cancellationToken
                );
                var sent = await s3.UploadPartAsync(
                    new UploadPartRequest
                    {
                        BucketName = options.Bucket,
                        Key = key,
                        UploadId = begun.UploadId,
                        PartNumber = parts.Count + 1,
                        PartSize = bytes,
                        MD5Digest = digest,
                        InputStream = content,
                        UseChunkEncoding = false,
                    },
                    cancellationToken
                );
                parts.Add(new PartETag(parts.Count + 1, sent.ETag));
            }
            await s3.CompleteMultipartUploadAsync(
                new CompleteMultipartUploadRequest
                {
                    BucketName = options.Bucket,
                    Key = key,
                    UploadId = begun.UploadId,
                    PartETags = parts,
                },
                cancellationToken
            );
        }
        catch
        {
            await DropPartsAsync(key, begun.UploadId);
            throw;
        }
    }

    /// <summary>Aborts a multipart upload even after cancellation, since parts are billed until removed. Failures are only logged, to preserve the original error.</summary>
    private async Task DropPartsAsync(string key, string upload)
    {
        try
        {
            await s3.AbortMultipartUploadAsync(
                new AbortMultipartUploadRequest
                {
                    BucketName = options.Bucket,
                    Key = key,
                    UploadId = upload,
                },
                CancellationToken.None
            );
        }
        catch (Exception e)
            when (e is AmazonServiceException or AmazonClientException or HttpRequestException)
        {
            LogPartsLeft(key, Place, e);
        }
    }

    [LoggerMessage(
        EventId = 4141,
        Level = LogLevel.Warning,
        Message = "An incomplete multipart upload of '{Key}' may remain in {Place}. A lifecycle rule (AbortIncompleteMultipartUpload) can remove it"
    )]
    private partial void LogPartsLeft(string key, string place, Exception exception);
}
