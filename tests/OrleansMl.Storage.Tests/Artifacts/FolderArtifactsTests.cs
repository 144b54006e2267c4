using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.TestSupport.Artifacts;

namespace OrleansMl.Storage.Tests.Artifacts;

public sealed class FolderArtifactsTests : ArtifactStoreContract
{
    private FolderArtifacts Fake => (FolderArtifacts)Store;

    [Fact]
    public async Task A_damaged_artifact_is_not_provided_as_a_file()
    {
        var info = await PutAsync(Content(5000));
        Fake.Damage(info.Id);

        await Assert.ThrowsAsync<ArtifactCorruptException>(() => Fake.AcquireAsync(info.Id, Token));
    }

    [Fact]
    public async Task A_leased_file_has_the_bytes_and_is_held_until_its_lease_ends()
    {
        var info = await PutAsync(Content(5000));

        var lease = await Fake.AcquireAsync(info.Id, Token);

        Assert.Equal(Content(5000), await File.ReadAllBytesAsync(lease.Path, Token));
        Assert.Equal(1, Fake.OpenLeases);
        lease.Dispose();
        lease.Dispose();
        Assert.Equal(0, Fake.OpenLeases);
    }

    protected override Task<IArtifactStore> CreateAsync() =>
        Task.FromResult<IArtifactStore>(new FolderArtifacts(Time));

    protected override Task DamageAsync(ArtifactId id, byte[] content)
    {
        Fake.Damage(id);
        return Task.CompletedTask;
    }

    protected override Task AssertNothingLeftAsync()
    {
        Assert.Equal(0, Fake.Files);
        return Task.CompletedTask;
    }
}
