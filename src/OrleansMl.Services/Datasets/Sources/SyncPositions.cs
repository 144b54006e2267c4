using System.Security.Cryptography;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Datasets.Sources;

/// <summary>
/// Stores sync positions as encrypted artifacts. A dataset's readers may download its artifacts, and a position holds hashes of values that
/// the import dropped or pseudonymized.
/// </summary>
internal sealed class SyncPositions(IGrainFactory grains, IProjects projects, IArtifactStore store)
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int HeaderBytes = NonceBytes + TagBytes;

    public async Task<ArtifactId> StoreAsync(
        string dataset,
        ReadOnlyMemory<byte> state,
        CancellationToken cancellationToken
    )
    {
        using var cipher = await CreateCipherAsync(dataset, cancellationToken);
        var file = new byte[HeaderBytes + state.Length];
        RandomNumberGenerator.Fill(file.AsSpan(0, NonceBytes));
        cipher.Encrypt(
            file.AsSpan(0, NonceBytes),
            state.Span,
            file.AsSpan(HeaderBytes),
            file.AsSpan(NonceBytes, TagBytes)
        );

        using var content = new MemoryStream(file);
        return (await store.PutAsync(content, cancellationToken)).Id;
    }

    public async Task<byte[]> ReadAsync(
        string dataset,
        ArtifactId id,
        CancellationToken cancellationToken
    )
    {
        using var cipher = await CreateCipherAsync(dataset, cancellationToken);
        try
        {
            using var content = new MemoryStream();
            await using (var stored = await store.OpenReadAsync(id, range: null, cancellationToken))
                await stored.CopyToAsync(content, cancellationToken);

            var file = content.GetBuffer().AsSpan(0, (int)content.Length);
            var state = new byte[file.Length - HeaderBytes];
            cipher.Decrypt(
                file[..NonceBytes],
                file[HeaderBytes..],
                file[NonceBytes..HeaderBytes],
                state
            );
            return state;
        }
        catch (Exception error)
            when (error
                    is ArtifactNotFoundException
                        or ArtifactCorruptException
                        or CryptographicException
            )
        {
            throw new ConflictException(
                $"The sync position of dataset '{dataset}' cannot be read: {error.Message} If the silo that stores it is offline, try again later. Otherwise run a full sync (--full).",
                error
            );
        }
    }

    private async Task<AesGcm> CreateCipherAsync(
        string dataset,
        CancellationToken cancellationToken
    )
    {
        var projectKey = await grains
            .GetGrain<IPseudonymKeyGrain>(projects.OwnerOf(dataset))
            .GetAsync(cancellationToken);
        return new AesGcm(
            HKDF.DeriveKey(
                HashAlgorithmName.SHA256,
                projectKey,
                outputLength: 32,
                info: [.. "sync position"u8]
            ),
            TagBytes
        );
    }
}
