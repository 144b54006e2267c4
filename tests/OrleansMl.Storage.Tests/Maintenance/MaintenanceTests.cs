using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Maintenance;

public sealed class MaintenanceTests(PostgresServer postgres)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(DatabaseProvider.Sqlite, ArtifactKind.Local)]
    [InlineData(DatabaseProvider.PostgreSql, ArtifactKind.PostgreSql)]
    public async Task An_immediate_collection_keeps_what_is_pending_or_is_stored_or_referenced_meanwhile(
        DatabaseProvider provider,
        ArtifactKind kind
    )
    {
        await using var db = await TestDatabase.CreateAsync(provider, postgres);
        db.Options.Artifacts.Kind = kind;
        await using var silo = db.Build();
        var store = silo.GetRequiredService<IArtifactStore>();
        var collector = silo.GetRequiredService<IImmediateCollector>();
        var ended = new ArtifactWriteScope();
        var (garbage, rewritten, referenced) = (
            await PutAsync(1),
            await PutAsync(2),
            await PutAsync(3)
        );
        ended.Dispose();
        using var running = new ArtifactWriteScope();
        var pending = await PutAsync(4);

        var result = await collector.CollectAsync(
            only: null,
            dryRun: false,
            async files =>
            {
                var found = silo.GetRequiredService<PendingArtifacts>().Find(files).ToHashSet();
                await PutAsync(2);
                await db.Get<IArtifactReferences>().AddAsync("run/r", [referenced], Token);
                return found;
            },
            Token
        );
        await collector.TrimCacheAsync(only: null, Token);

        Assert.Equal((1, 2), (result.DeletedFiles, result.KeptFiles));
        Assert.Null(await store.FindAsync(garbage, Token));
        foreach (var kept in new[] { rewritten, referenced, pending })
            Assert.NotNull(await store.FindAsync(kept, Token));

        async Task<ArtifactId> PutAsync(byte content) =>
            (await store.PutAsync(new MemoryStream([content]), Token)).Id;
    }

    [Fact]
    public async Task A_writer_waits_for_the_collection_that_claimed_its_file()
    {
        var pending = new PendingArtifacts(TimeProvider.System);
        var (file, collection) = (ArtifactId.Of([1]), Guid.NewGuid());
        Assert.Empty(pending.Find([file], collection));

        var write = pending.AddAndWaitAsync(file, Token);

        Assert.False(write.IsCompleted);
        Assert.Equal([file], pending.Find([file], collection));
        await write;
    }

    [Fact]
    public async Task Compaction_removes_deleted_rows_from_the_SQLite_file_and_its_log()
    {
        await using var db = await TestDatabase.CreateAsync(DatabaseProvider.Sqlite, postgres);
        var path = db.Get<Database>().Location;
        await db.Get<IArtifactReferences>().AddAsync("run/planted", [ArtifactId.Of([1])], Token);
        await db.Get<IArtifactReferences>().ReleaseAsync("run/planted", Token);
        Assert.True(IsReadable());

        var result = await db.Get<IDatabaseMaintenance>().CompactAsync(Token);

        Assert.False(IsReadable());
        Assert.Equal(new FileInfo(path).Length, result.BytesAfter);

        bool IsReadable() =>
            new[] { path, $"{path}-wal" }.Any(file =>
                File.ReadAllBytes(file).AsSpan().IndexOf("planted"u8) >= 0
            );
    }

    [Theory]
    [InlineData(DatabaseProvider.Sqlite)]
    [InlineData(DatabaseProvider.PostgreSql)]
    public async Task Appended_versions_need_one_reference_per_file(DatabaseProvider provider)
    {
        await using var db = await TestDatabase.CreateAsync(provider, postgres);
        var references = db.Get<IArtifactReferences>();
        List<ArtifactId> files = [];

        for (byte version = 1; version <= 20; version++)
        {
            files.Add(ArtifactId.Of([version]));
            await references.AddAsync($"dataset/a@{version}", files, Token);
        }
        await db.Get<IDatabaseMaintenance>().CompactAsync(Token);

        Assert.Equal(20, (await references.ReadAsync("", Token)).Count);
        Assert.Equal(20, (await references.FindOwnersAsync(files[0], Token)).Count);
    }

    [Fact]
    public async Task Admissions_on_different_connections_take_turns()
    {
        await using var db = await TestDatabase.CreateAsync(DatabaseProvider.PostgreSql, postgres);
        var seen = new long[8];

        await Task.WhenAll(
            Enumerable
                .Range(0, seen.Length)
                .Select(i =>
                    db.Get<ISharedAdmissions>()
                        .RunAsync("shop", total => Task.FromResult(seen[i] = total + 1), Token)
                )
        );

        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8], seen.Order());
    }
}
