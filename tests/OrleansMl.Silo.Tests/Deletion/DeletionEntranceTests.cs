using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Silo.Tests.Federated;
using OrleansMl.Silo.Tests.Security.Projects;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Deletion;

public sealed class DeletionEntranceTests(ProjectSilo silo) : IClassFixture<ProjectSilo>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_Orleans_clients_deletion_respects_pins_and_goes_to_its_projects_trash()
    {
        var dataset = new ResourceRef(DeletionKinds.Dataset, "a.rows");
        await ImportAsync(silo.Admin, dataset.Name);
        await silo.Admin.Deletion.PinAsync(dataset, Token);
        RequestContext.Set(
            GrainCallHeaders.Token,
            (await silo.Admin.Tokens.IssueAsync(new ClusterTokenRequest(), Token)).Token
        );
        var grain = silo.Grains.GetGrain<IDatasetGrain>(dataset.Name);

        await Assert.ThrowsAsync<ConflictException>(() => grain.DeleteAsync(1, Token));
        await silo.Admin.Deletion.UnpinAsync(dataset, Token);
        await grain.DeleteAsync(version: null, Token);

        using var outsider = silo.ClientOf(await silo.CreateKeyAsync("b", AccessRole.Admin));
        Assert.Empty(await outsider.Deletion.ListTrashAsync(Token));
        Assert.Equal(
            dataset,
            Assert.Single(await silo.Admin.Deletion.ListTrashAsync(Token)).Resource
        );
    }

    [Fact]
    public async Task A_dataset_is_purged_on_a_full_disk()
    {
        await using var disk = await SmallDisk.MountAsync(32);
        var database = Path.Combine(disk.Path, "oml.db");
        await using var full = await InProcessSilo.StartAsync(
            ["--Storage:Database:ConnectionString", $"Data Source={database}"],
            Token,
            []
        );
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [full.Http], MaxRetries = 0 }
        );
        await ImportAsync(client, "rows");

        disk.Fill();
        await Assert.ThrowsAsync<OrleansMlException>(async () =>
        {
            // The write-ahead log may still have unused pages.
            for (var more = 0; more < 100; more++)
                await client.Projects.CreateAsync(new ProjectRequest { Name = $"p{more}" }, Token);
        });
        var result = await client.Deletion.DeleteAsync(
            new(DeletionKinds.Dataset, "rows"),
            new() { Purge = true },
            Token
        );

        Assert.True(result.Bytes > 0);
        Assert.Empty(await client.Datasets.ListAsync(cancellationToken: Token).ToListAsync(Token));
    }

    private static async Task ImportAsync(OrleansMlClient client, string name)
    {
        var file = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid():N}.csv");
        await File.WriteAllTextAsync(file, "x\n1\n2\n", Token);
        await client.Datasets.ImportAsync(name, [file], cancellationToken: Token);
        File.Delete(file);
    }
}
