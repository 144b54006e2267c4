using System.Net;
using System.Net.Sockets;
using Azure.Storage.Blobs;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Artifacts.Blobs;

namespace OrleansMl.Storage.Tests.Artifacts;

public sealed class BlobArtifactStoreTests(AzuriteServer azurite) : ArtifactStoreContract
{
    private BlobContainerClient _container = null!;
    private LocalArtifactStore _staging = null!;

    protected override int LargeBytes => BlockUpload.BlockBytes + 12_345;

    protected override bool UsesTestClock => false;

    [Fact]
    public async Task Two_silos_store_the_same_large_artifact_at_once()
    {
        var content = Content(LargeBytes);

        var stored = await Task.WhenAll(
            PutAsync(content),
            Open(_container).PutAsync(new MemoryStream(content), Token)
        );

        Assert.Equal(ArtifactId.Of(content), ArtifactId.Of(await ReadAsync(stored[1].Id)));
    }

    [Fact]
    public async Task A_missing_container_does_not_look_empty()
    {
        var account = await azurite.ConnectAsync(TimeSpan.FromHours(1));

        var error = await Assert.ThrowsAsync<ArtifactStoreException>(() =>
            Open(account.GetBlobContainerClient("missing")).FindAsync(ArtifactId.Of([1]), Token)
        );

        Assert.Contains(
            "/missing: the server returned 404 ContainerNotFound",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_rejected_token_is_reported_with_what_to_check()
    {
        var account = await azurite.ConnectAsync(tokenLifetime: TimeSpan.FromHours(-1));

        var error = await Assert.ThrowsAsync<ArtifactStoreException>(() =>
            Open(account.GetBlobContainerClient(_container.Name))
                .PutAsync(new MemoryStream(Content(10)), Token)
        );

        Assert.Contains(BlobClients.Role, error.Message, StringComparison.Ordinal);
        Assert.Empty(await ListAsync());
    }

    [Fact]
    public async Task A_silent_server_fails_the_call_without_showing_the_signature()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var account = BlobClients.TryCreate(
            $"BlobEndpoint=http://{silent.LocalEndpoint}/account;SharedAccessSignature=sv=2025-11-05&sig=hidden",
            seconds: 1
        )!;

        var error = await Assert.ThrowsAsync<ArtifactStoreException>(() =>
            Open(account.GetBlobContainerClient("ml")).FindAsync(ArtifactId.Of([1]), Token)
        );

        Assert.Contains("timeout of 0:00:01", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", error.ToString(), StringComparison.Ordinal);
    }

    protected override async Task<IArtifactStore> CreateAsync()
    {
        _container = await azurite.CreateContainerAsync();
        _staging = new LocalArtifactStore(Folder, Time, NullLogger<LocalArtifactStore>.Instance);
        return Open(_container);
    }

    protected override Task DamageAsync(ArtifactId id, byte[] content)
    {
        var damaged = (byte[])content.Clone();
        damaged[damaged.Length / 2] ^= 1;
        return _container
            .GetBlobClient($"oml/{id.Hex[..2]}/{id.Hex}")
            .UploadAsync(new MemoryStream(damaged), overwrite: true, Token);
    }

    protected override Task AssertNothingLeftAsync()
    {
        Assert.Empty(Files());
        return Task.CompletedTask;
    }

    private BlobArtifactStore Open(BlobContainerClient container) =>
        new(container, "oml/", _staging);
}
