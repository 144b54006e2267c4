using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Schedules;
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
    public async Task The_grains_of_models_flows_and_schedules_delete_through_the_trash()
    {
        var (name, grains) = ("b.own", silo.Silo.Services.GetRequiredService<IGrainFactory>());
        var (model, flow) = (grains.GetGrain<IModelGrain>(name), grains.GetGrain<IFlowGrain>(name));
        var schedule = grains.GetGrain<IBatchScheduleGrain>(name);
        await model.RegisterStoredVersionAsync("first", "sklearn", Token);
        await flow.SetAsync(
            "steps: { score: { do: score, with: { model: b.m, dataset: b.d } } }",
            "ada",
            expected: 0,
            Token
        );
        await schedule.SetAsync(
            new()
            {
                Cron = "0 0 1 7 *",
                Batch = new() { Model = "b.m", Dataset = "b.d" },
            },
            expected: null,
            Token
        );

        await model.DeleteAsync(version: null, "ada", Token);
        await flow.DeleteAsync(Token);
        await schedule.DeleteAsync(Token);

        Assert.Null(await flow.GetAsync(Token));
        foreach (
            var kind in new[] { DeletionKinds.Model, DeletionKinds.Flow, DeletionKinds.Schedule }
        )
            await silo.Admin.Deletion.RestoreAsync(new(kind, name), Token);
        Assert.NotNull(await model.GetAsync(Token));
        Assert.NotNull(await flow.GetAsync(Token));
        Assert.NotNull(await schedule.GetAsync(Token));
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
