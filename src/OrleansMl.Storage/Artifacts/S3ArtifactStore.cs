using System.Net;
using System.Runtime.CompilerServices;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// Stores artifacts as <c>PREFIXab/abcd…</c> objects. A put is staged on disk to determine its hash and size, then sent as a single or
/// multipart upload; S3 exposes only complete objects. The bucket's AbortIncompleteMultipartUpload lifecycle rule must remove parts left by a
/// crash. Thread-safe.
/// </summary>
internal sealed partial class S3ArtifactStore(
    IAmazonS3 s3,
    S3ArtifactOptions options,
    LocalArtifactStore staging,
    ILogger<S3ArtifactStore> logger
) : IArtifactStore, IArtifactExpiry, IStagedArtifactStore, IDisposable
{
    private readonly ArtifactLocks _turns = new();

    private long PartBytes => (long)options.PartMebibytes << 20;

    private string Place =>
        $"the bucket '{options.Bucket}' at {options.Endpoint?.ToString() ?? options.Region}";

    public async Task<ArtifactInfo> PutAsync(Stream content, CancellationToken cancellationToken)
    {
        using var staged = await staging.StageAsync(content, cancellationToken);
        return await PutStagedAsync(staged, cancellationToken);
    }

    public async Task<ArtifactInfo> PutStagedAsync(
        StagedArtifact staged,
        CancellationToken cancellationToken
    )
    {
        // Serialize uploads of the same artifact, since running them concurrently gains nothing.
        using var turn = await _turns.AcquireAsync(staged.Id, cancellationToken);
        await CallAsync(
            $"store artifact {staged.Id}",
            async () =>
            {
                if (staged.Bytes <= PartBytes)
                    await s3.PutObjectAsync(
                        new PutObjectRequest
                        {
                            BucketName = options.Bucket,
                            Key = KeyOf(staged.Id),
                            MD5Digest = await ContentMd5.ComputeAsync(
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
                else
                    await PutPartsAsync(staged, cancellationToken);
                return true;
            }
        );
        return await FindAsync(staged.Id, cancellationToken)
            ?? throw new IOException(
                $"Artifact {staged.Id} was not found in {Place} right after it was uploaded. Check that no other process deletes objects from the bucket."
            );
    }

    public Task<ArtifactInfo?> FindAsync(ArtifactId id, CancellationToken cancellationToken) =>
        CallAsync(
            $"find artifact {id}",
            async () =>
            {
                try
                {
                    var head = await s3.GetObjectMetadataAsync(
                        new GetObjectMetadataRequest
                        {
                            BucketName = options.Bucket,
                            Key = KeyOf(id),
                        },
                        cancellationToken
                    );
                    return new ArtifactInfo(id, head.ContentLength, Moment(head.LastModified));
                }
                catch (AmazonS3Exception e) when (e.StatusCode == HttpStatusCode.NotFound)
                {
                    return null;
                }
            }
        );

    public async Task<Stream> OpenReadAsync(
        ArtifactId id,
        ArtifactRange? range,
        CancellationToken cancellationToken
    )
    {
        var info = await FindAsync(id, cancellationToken) ?? throw NotFound(id);
        var (offset, length) = ArtifactReadStream.Cut(range, info.Bytes);
        var place = $"{Place}, key '{KeyOf(id)}'";
        if (length == 0)
            return new ArtifactReadStream(Stream.Null, id, place, 0, range is null);
        var content = new ResumedStream(
            (position, token) => GetAsync(id, offset + position, offset + length - 1, token),
            length,
            e => Failed($"read artifact {id}", e)
        );
        await content.OpenAsync(cancellationToken);
        return new ArtifactReadStream(content, id, place, length, range is null);
    }

    public async IAsyncEnumerable<ArtifactInfo> ListAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var request = new ListObjectsV2Request
        {
            BucketName = options.Bucket,
            Prefix = options.Prefix,
        };
        while (true)
        {
            var page = await CallAsync(
                "list artifacts",
                () => s3.ListObjectsV2Async(request, cancellationToken)
            );
            foreach (var entry in page.S3Objects ?? [])
            {
                var name = entry.Key[(entry.Key.LastIndexOf('/') + 1)..];
                if (ArtifactId.TryParse(name, null, out var id) && entry.Key == KeyOf(id))
                    yield return new ArtifactInfo(id, entry.Size ?? 0, Moment(entry.LastModified));
            }
            if (page.IsTruncated != true)
                yield break;
            request.ContinuationToken = page.NextContinuationToken;
        }
    }

    public Task<bool> DeleteAsync(ArtifactId id, CancellationToken cancellationToken) =>
        DeleteOlderAsync(id, DateTimeOffset.MaxValue, cancellationToken);

    /// <summary>S3 has no atomic compare-and-delete, but the race window is far shorter than any grace period.</summary>
    public async Task<bool> DeleteOlderAsync(
        ArtifactId id,
        DateTimeOffset storedBefore,
        CancellationToken cancellationToken
    )
    {
        var info = await FindAsync(id, cancellationToken);
        if (info is null || info.StoredAt >= storedBefore)
            return false;
        await CallAsync(
            $"delete artifact {id}",
            () =>
                s3.DeleteObjectAsync(
                    new DeleteObjectRequest { BucketName = options.Bucket, Key = KeyOf(id) },
                    cancellationToken
                )
        );
        return true;
    }

    public void Dispose() => s3.Dispose();

    /// <summary>Always requests a range. For whole objects the SDK compares the MD5 with the ETag, which many buckets and servers compute differently.</summary>
    private Task<Stream> GetAsync(
        ArtifactId id,
        long first,
        long last,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            $"read artifact {id}",
            async () =>
            {
                try
                {
                    var response = await s3.GetObjectAsync(
                        new GetObjectRequest
                        {
                            BucketName = options.Bucket,
                            Key = KeyOf(id),
                            ByteRange = new ByteRange(first, last),
                        },
                        cancellationToken
                    );
                    return response.ResponseStream;
                }
                catch (AmazonS3Exception e) when (e.StatusCode == HttpStatusCode.NotFound)
                {
                    throw NotFound(id);
                }
            }
        );

    private string KeyOf(ArtifactId id) => $"{options.Prefix}{id.Hex[..2]}/{id.Hex}";

    private ArtifactNotFoundException NotFound(ArtifactId id) =>
        new($"Artifact {id} is not in {Place}.");

    /// <summary>Truncates to seconds, so that listings (milliseconds) and HEAD (seconds) agree on an artifact's age.</summary>
    private static DateTimeOffset Moment(DateTime? modified)
    {
        var utc = modified?.ToUniversalTime() ?? DateTime.UnixEpoch;
        return new DateTimeOffset(utc.Ticks - utc.Ticks % TimeSpan.TicksPerSecond, TimeSpan.Zero);
    }

    private async Task PutPartsAsync(StagedArtifact staged, CancellationToken cancellationToken)
    {
        var key = KeyOf(staged.Id);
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
                var digest = await ContentMd5.ComputeAsync(content, bytes, cancellationToken);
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

    private async Task<T> CallAsync<T>(string what, Func<Task<T>> operation)
    {
        try
        {
            return await operation();
        }
        catch (Exception e)
            when (e
                    is AmazonServiceException
                        or AmazonClientException
                        or HttpRequestException
                        or (IOException and not ArtifactNotFoundException)
            )
        {
            // An IOException is also a network error, which the SDK has unwrapped.
            throw Failed(what, e);
        }
    }

    private IOException Failed(string what, Exception error) =>
        new(
            $"Could not {what} in {Place}: {error.Message} "
                + (
                    error is AmazonS3Exception { StatusCode: HttpStatusCode.Forbidden }
                        ? "Check the credentials (AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, or the IAM role). They must allow s3:GetObject, s3:PutObject, s3:DeleteObject and s3:AbortMultipartUpload on the bucket's objects. They must also allow s3:ListBucket on the bucket, or S3 returns 403 for missing objects. If the bucket is encrypted with a KMS key, they must allow kms:GenerateDataKey and kms:Decrypt on that key."
                        : "Check the bucket, the credentials (AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY) and the endpoint."
                ),
            error
        );
}
