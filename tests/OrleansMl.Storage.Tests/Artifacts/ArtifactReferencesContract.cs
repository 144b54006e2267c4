using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Artifacts;

public abstract class ArtifactReferencesContract(
    DatabaseProvider? provider,
    PostgresServer postgres
) : DatabaseTest(provider, postgres)
{
    private IArtifactReferences References => Get<IArtifactReferences>();

    [Fact]
    public async Task Dataset_versions_keep_their_own_references_through_random_changes()
    {
        var random = new Random(1);
        HashSet<(string Owner, ArtifactId File)> expected = [];
        for (var step = 0; step < 200; step++)
        {
            var owner = $"dataset/a@{random.Next(7, 13)}";
            ArtifactId[] files = [Id(random.Next(3)), Id(random.Next(3))];
            var action = random.Next(5);
            await (
                action switch
                {
                    0 => References.ReleaseAsync(owner, Token),
                    1 => References.RemoveAsync(owner, files, Token),
                    _ => References.AddAsync(owner, files, Token),
                }
            );
            if (action > 1)
                expected.UnionWith(files.Select(file => (owner, file)));
            else
                expected.RemoveWhere(each =>
                    each.Owner == owner && (action == 0 || files.Contains(each.File))
                );

            var stored = (await References.ReadAsync("dataset/", Token)).SelectMany(row =>
                row.GetOwners().Select(each => $"{(each, row.Artifact)}")
            );
            Assert.Equal(expected.Select(each => $"{each}").Order(), stored.Order());
        }
    }

    [Fact]
    public async Task Appends_reference_exactly_their_files_despite_abandoned_commits_and_deletions()
    {
        var random = new Random(1);
        HashSet<(string Owner, ArtifactId File)> expected = [];
        ArtifactId[] previous = [];
        for (var version = 1; version <= 60; version++)
        {
            var owner = $"dataset/a1@{version}";
            // Every attempt leaves its references, and any of them may be the one that was committed.
            var attempts = new ArtifactId[version % 5 == 0 ? 2 : 1][];
            for (var i = 0; i < attempts.Length; i++)
            {
                attempts[i] =
                [
                    .. previous.Where(_ => random.Next(6) > 0).Union([Id(random.Next(20))]),
                ];
                await References.AddNextVersionAsync(owner, attempts[i], previous, Token);
                expected.UnionWith(attempts[i].Select(file => (owner, file)));
            }
            previous = attempts[random.Next(attempts.Length)];

            if (version % 7 == 0)
            {
                var deleted = $"dataset/a1@{version - random.Next(3)}";
                await References.ReleaseAsync(deleted, Token);
                expected.RemoveWhere(each => each.Owner == deleted);
            }

            var rows = await References.ReadAsync([.. Enumerable.Range(0, 20).Select(Id)], Token);
            var stored = rows.SelectMany(row =>
                row.GetOwners().Select(each => $"{(each, row.Artifact)}")
            );
            Assert.Equal(expected.Select(each => $"{each}").Order(), stored.Order());
        }
    }

    [Fact]
    public async Task An_artifact_that_one_of_two_owners_releases_stays_referenced()
    {
        await References.AddAsync("dataset/a@1", [Id(1), Id(2)], Token);
        await References.AddAsync("dataset/a@1", [Id(2), Id(3)], Token);
        await References.AddAsync("model/m@1", [Id(2)], Token);

        await References.ReleaseAsync("dataset/a@1", Token);
        await References.ReleaseAsync("dataset/unknown@1", Token);

        Assert.Equal([Id(1), Id(3), Id(4)], await UnreferencedAsync(Id(1), Id(2), Id(3), Id(4)));
    }

    [Fact]
    public async Task Removing_some_keeps_the_rest()
    {
        await References.AddAsync("run/r", [Id(1), Id(2), Id(3)], Token);

        await References.RemoveAsync("run/r", [Id(1), Id(3), Id(9)], Token);

        Assert.Equal([Id(1), Id(3)], await UnreferencedAsync(Id(1), Id(2), Id(3)));
    }

    [Fact]
    public async Task Thousands_at_once_are_kept_and_found()
    {
        var ids = Enumerable.Range(0, 2500).Select(Id).ToArray();
        await References.AddAsync("dataset/large@1", ids, Token);

        Assert.Empty(await UnreferencedAsync(ids));
        await References.RemoveAsync("dataset/large@1", ids[1000..], Token);
        Assert.Equal(1500, (await UnreferencedAsync(ids)).Length);
    }

    [Fact]
    public async Task An_empty_query_finds_nothing()
    {
        await References.AddAsync("run/r", [], Token);

        Assert.Empty(await UnreferencedAsync());
    }

    [Fact]
    public async Task Owners_that_add_the_same_artifacts_at_once_all_hold_them()
    {
        var ids = Enumerable.Range(0, 50).Select(Id).ToArray();
        await Task.WhenAll(
            Enumerable
                .Range(0, 8)
                .Select(i =>
                    References.AddAsync($"run/{i}", i % 2 == 0 ? ids : [.. ids.Reverse()], Token)
                )
        );

        for (var i = 0; i < 7; i++)
            await References.ReleaseAsync($"run/{i}", Token);

        Assert.Empty(await UnreferencedAsync(ids));
    }

    private static ArtifactId Id(int i) => ArtifactId.Of(BitConverter.GetBytes(i));

    private async Task<ArtifactId[]> UnreferencedAsync(params ArtifactId[] ids)
    {
        var found = await References.FindUnreferencedAsync(ids, Token);
        return [.. ids.Where(found.Contains)];
    }
}
