using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Protobuf;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Artifacts.Splitting;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Artifacts;

public sealed class SplitArtifactStoreTests(PostgresServer postgres, AzuriteServer azurite)
{
    private const int BaseBytes = 4 << 20;
    private const int HeadBytes = 100_000;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_cached_file_that_is_damaged_later_is_fetched_again_for_a_load()
    {
        await using var db = await TestDatabase.CreateAsync(DatabaseProvider.PostgreSql, postgres);
        db.Options.Artifacts.Kind = ArtifactKind.PostgreSql;
        await using var silo = db.Build();
        var files = silo.GetRequiredService<ILocalArtifacts>();
        byte[] content = [1, 2, 3];
        var stored = await silo.GetRequiredService<IArtifactStore>()
            .PutAsync(new MemoryStream(content), Token);
        using (var loaded = await files.AcquireVerifiedAsync(stored.Id, Token))
        {
            File.Delete(loaded.Path);
            await File.WriteAllBytesAsync(loaded.Path, [1, 2, 7], Token);
        }

        using var again = await files.AcquireVerifiedAsync(stored.Id, Token);

        Assert.Equal(content, await File.ReadAllBytesAsync(again.Path, Token));
    }

    [Theory]
    [InlineData(DatabaseProvider.Sqlite, ArtifactKind.Local)]
    [InlineData(DatabaseProvider.PostgreSql, ArtifactKind.PostgreSql)]
    [InlineData(DatabaseProvider.PostgreSql, ArtifactKind.AzureBlob)]
    public async Task A_base_is_stored_once_and_kept_while_a_file_that_needs_it_is_pending_or_referenced(
        DatabaseProvider provider,
        ArtifactKind kind
    )
    {
        await using var db = await TestDatabase.CreateAsync(provider, postgres);
        db.Options.Artifacts.Kind = kind;
        if (kind == ArtifactKind.AzureBlob)
        {
            var account = await azurite.ConnectAsync(TimeSpan.FromHours(1));
            db.Options.Artifacts.AzureBlob.Container = (await azurite.CreateContainerAsync()).Name;
            db.Options.Use(new StorageClients { BlobService = _ => account });
        }
        await using var silo = db.Build();
        var store = silo.GetRequiredService<IArtifactStore>();
        var references = silo.GetRequiredService<IArtifactReferences>();
        var (first, second) = (Model(head: 1), Model(head: 2));

        using (new ArtifactWriteScope())
        {
            var stored = await store.PutModelAsync(new MemoryStream(first), Token);
            Assert.Equal((ArtifactId.Of(first), first.Length), (stored.Id, stored.Bytes));
            await references.AddAsync("model/m@1", [stored.Id], Token);
        }

        // The base loses its only reference while the second version is being registered.
        using (new ArtifactWriteScope())
        {
            await store.PutModelAsync(new MemoryStream(second), Token);
            Assert.Equal(first.Length + HeadBytes, await MeasureAsync(store));
            await references.ReleaseAsync("model/m@1", Token);
            await CollectAsync(silo);
            await references.AddAsync("model/m@2", [ArtifactId.Of(second)], Token);
        }

        await CollectAsync(silo);
        var layouts = silo.GetRequiredService<SqlArtifactLayouts>();
        await layouts.DeleteUnreferencedAsync(DateTimeOffset.MaxValue, Token);
        Assert.Null(await layouts.FindAsync(ArtifactId.Of(first), Token));
        Assert.Equal(second.Length, await MeasureAsync(store));
        Assert.Equal(second, await ReadAsync(store, ArtifactId.Of(second), range: null));
        Assert.Equal(second[9..99], await ReadAsync(store, ArtifactId.Of(second), new(9, 90)));

        await references.ReleaseAsync("model/m@2", Token);
        await CollectAsync(silo);
        Assert.Equal(0, await MeasureAsync(store));
        Assert.Null(await store.FindAsync(ArtifactId.Of(second), Token));
        await Assert.ThrowsAsync<ArtifactNotFoundException>(() =>
            ReadAsync(store, ArtifactId.Of(second), range: null)
        );
        var folder = silo.GetRequiredService<LocalArtifactStore>().Root;
        Assert.Empty(Directory.GetFiles(folder, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_damaged_part_fails_the_read_until_a_model_with_that_part_is_stored_again()
    {
        await using var db = await TestDatabase.CreateAsync(DatabaseProvider.Sqlite, postgres);
        var store = db.Get<IArtifactStore>();
        var stored = await store.PutModelAsync(new MemoryStream(Model(head: 1)), Token);
        using (
            var part = await db.Get<ILocalArtifacts>()
                .AcquireAsync(((ArtifactLayout)stored.Assembly!).Parts[0].Id, Token)
        )
        {
            File.Delete(part.Path);
            await File.WriteAllBytesAsync(part.Path, new byte[BaseBytes], Token);
        }

        await Assert.ThrowsAsync<ArtifactCorruptException>(() =>
            ReadAsync(store, stored.Id, range: null)
        );

        await store.PutModelAsync(new MemoryStream(Model(head: 2)), Token);
        Assert.Equal(Model(head: 1), await ReadAsync(store, stored.Id, range: null));
    }

    [Theory]
    [InlineData(DatabaseProvider.Sqlite, ArtifactKind.Local)]
    [InlineData(DatabaseProvider.PostgreSql, ArtifactKind.PostgreSql)]
    public async Task A_changed_file_stores_its_difference_and_keeps_the_first_original_while_it_is_referenced(
        DatabaseProvider provider,
        ArtifactKind kind
    )
    {
        await using var db = await TestDatabase.CreateAsync(provider, postgres);
        db.Options.Artifacts.Kind = kind;
        await using var silo = db.Build();
        var store = silo.GetRequiredService<IArtifactStore>();
        var references = silo.GetRequiredService<IArtifactReferences>();
        var content = Model(head: 1);
        var id = ArtifactId.Of(content);

        using (new ArtifactWriteScope())
        {
            await store.PutAsync(new MemoryStream(content), Token);
            for (var change = 1; change <= 3; change++)
            {
                content = [.. content[..(change << 20)], 7, .. content[(change << 20)..]];
                var stored = await store.PutChangedAsync(new MemoryStream(content), id, Token);
                id = ArtifactId.Of(content);
                Assert.Equal((id, content.Length), (stored.Id, stored.Bytes));
            }
            await references.AddAsync("model/m@1", [id], Token);
        }

        Assert.InRange(await MeasureAsync(store), BaseBytes, content.Length + 5_000);
        await CollectAsync(silo);
        Assert.Equal(2, await store.ListAsync(Token).CountAsync(Token));
        Assert.Equal(content, await ReadAsync(store, id, range: null));

        await references.ReleaseAsync("model/m@1", Token);
        await CollectAsync(silo);
        Assert.Equal(0, await MeasureAsync(store));
    }

    [Fact]
    public async Task A_changed_file_is_stored_whole_if_a_patch_would_be_large_unreadable_or_its_second()
    {
        await using var db = await TestDatabase.CreateAsync(DatabaseProvider.Sqlite, postgres);
        var store = db.Get<SplitArtifactStore>();
        var first = (await store.PutAsync(new MemoryStream(Model(head: 1)), Token)).Id;
        var second = (await store.PutAsync(new MemoryStream(Model(head: 2)), Token)).Id;
        var unrelated = new byte[HeadBytes];
        new Random(9).NextBytes(unrelated);
        using var upgrading = ActivatorUtilities.CreateInstance<SplitArtifactStore>(
            db.Get<IServiceProvider>(),
            store.Inner,
            new OpenUpgrade()
        );

        Assert.True(await IsPatchedAsync(store, Model(head: 3), first));
        Assert.False(await IsPatchedAsync(store, Model(head: 3), second));
        Assert.False(await IsPatchedAsync(store, unrelated, first));
        Assert.False(await IsPatchedAsync(upgrading, Model(head: 4), first));

        static async Task<bool> IsPatchedAsync(
            SplitArtifactStore store,
            byte[] content,
            ArtifactId original
        )
        {
            var stored = await store.PutChangedAsync(new MemoryStream(content), original, Token);
            Assert.Equal(content, await ReadAsync(store, stored.Id, range: null));
            return stored.Assembly is not null;
        }
    }

    /// <summary>A graph with two initializers, of which only the second depends on <paramref name="head"/>.</summary>
    private static byte[] Model(int head)
    {
        return ProtobufWriter.Message(7, [.. Tensor(0, BaseBytes), .. Tensor(head, HeadBytes)]);

        static byte[] Tensor(int seed, int bytes)
        {
            var data = new byte[bytes];
            new Random(seed).NextBytes(data);
            return ProtobufWriter.Message(5, ProtobufWriter.Message(9, data));
        }
    }

    private static async Task CollectAsync(IServiceProvider silo)
    {
        var collector = silo.GetRequiredService<IImmediateCollector>();
        await collector.CollectAsync(
            only: null,
            dryRun: false,
            files =>
                Task.FromResult<IReadOnlySet<ArtifactId>>(
                    silo.GetRequiredService<PendingArtifacts>().Find(files).ToHashSet()
                ),
            Token
        );
        await collector.TrimCacheAsync(only: null, Token);
    }

    private static async Task<long> MeasureAsync(IArtifactStore store) =>
        (await store.ListAsync(Token).ToListAsync(Token)).Sum(file => file.Bytes);

    private static async Task<byte[]> ReadAsync(
        IArtifactStore store,
        ArtifactId id,
        ArtifactRange? range
    )
    {
        await using var content = await store.OpenReadAsync(id, range, Token);
        using var copy = new MemoryStream();
        await content.CopyToAsync(copy, Token);
        return copy.ToArray();
    }

    private sealed class OpenUpgrade : IClusterUpgrade
    {
        public Task<bool> IsOpenAsync(CancellationToken cancellationToken) => Task.FromResult(true);

        public Task FinishAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
