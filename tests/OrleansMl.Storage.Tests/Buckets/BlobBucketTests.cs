using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;
using OrleansMl.Storage.Artifacts.Blobs;
using OrleansMl.Storage.Buckets;
using OrleansMl.Storage.Tests.Artifacts;

namespace OrleansMl.Storage.Tests.Buckets;

public sealed class BlobBucketTests(AzuriteServer azurite)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_object_changes_only_when_its_upload_is_complete()
    {
        var connection = new ResolvedConnection("lake", new() { Prefix = "team" }, secret: null);
        using var bucket = new BlobBucket(
            await azurite.CreateContainerAsync(),
            connection,
            NullLogger.Instance
        );
        var block = new byte[BlockUpload.BlockBytes];
        new Random(1).NextBytes(block);
        await UploadAsync(() => [7], count: 1);
        var old = await bucket.ListAsync("", Token).SingleAsync(Token);

        var chunks = 0;
        await Assert.ThrowsAsync<EndOfStreamException>(() =>
            UploadAsync(() => ++chunks < 3 ? block : throw new EndOfStreamException(), count: 3)
        );
        Assert.Equal(old, await bucket.ListAsync("", Token).SingleAsync(Token));

        await UploadAsync(() => block, count: 2);
        await Assert.ThrowsAsync<UnavailableException>(() =>
            bucket.DownloadAsync(old, Stream.Null, Token)
        );
        using var read = new MemoryStream();
        await bucket.DownloadAsync(
            await bucket.ListAsync("", Token).SingleAsync(Token),
            read,
            Token
        );
        Assert.True(read.ToArray().AsSpan().SequenceEqual([.. block, .. block]));

        Task UploadAsync(Func<byte[]> next, int count) =>
            bucket.UploadAsync(
                "scores.parquet",
                AsyncEnumerable.Range(0, count).Select(_ => (ReadOnlyMemory<byte>)next()),
                Token
            );
    }
}
