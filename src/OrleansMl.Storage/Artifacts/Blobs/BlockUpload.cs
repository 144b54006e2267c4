using System.Security.Cryptography;
using Azure.Storage;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;

namespace OrleansMl.Storage.Artifacts.Blobs;

/// <summary>Replaces a blob atomically with its last part. Azure deletes the blocks of an abandoned upload after a week.</summary>
internal sealed class BlockUpload(BlockBlobClient blob)
{
    /// <summary>A blob can have 50,000 blocks, and so about 400 GB.</summary>
    public const int BlockBytes = 8 << 20;

    private readonly List<string> _blocks = [];

    private static UploadTransferValidationOptions Md5 =>
        new() { ChecksumAlgorithm = StorageChecksumAlgorithm.MD5 };

    public async Task SendAsync(UploadPart part, CancellationToken cancellationToken)
    {
        await using var content = part.OpenRead();
        if (part.IsLast && _blocks.Count == 0)
        {
            await blob.UploadAsync(
                content,
                new BlobUploadOptions { TransferValidation = Md5 },
                cancellationToken
            );
            return;
        }

        // All writers of a blob share its block IDs. With IDs from the content, two silos can store the same artifact at once,
        // and a stale attempt cannot replace a block of the current one.
        _blocks.Add(
            Convert.ToBase64String([
                .. BitConverter.GetBytes(_blocks.Count),
                .. SHA256.HashData(part.Bytes.AsSpan()),
            ])
        );
        await blob.StageBlockAsync(
            _blocks[^1],
            content,
            new BlockBlobStageBlockOptions { TransferValidation = Md5 },
            cancellationToken
        );
        if (part.IsLast)
            await blob.CommitBlockListAsync(
                _blocks,
                new CommitBlockListOptions(),
                cancellationToken
            );
    }
}
