namespace OrleansMl.Cases.Tests.Projects;

public sealed partial class ProjectIsolationTests
{
    [Fact]
    public async Task The_project_commands_create_list_show_limit_share_and_delete()
    {
        const string share = "dataset shop.parcels is shared with ads";

        await RunAsync(silo.Root, "create ads --cuda-slots 2");
        Assert.Contains("cuda slots 2", await RunAsync(silo.Root, "list"));
        Assert.DoesNotContain("ads", await RunAsync(silo.Shop, "list"));
        Assert.Contains(
            "cuda slots 2, queued tasks 7",
            await RunAsync(silo.Root, "quota ads --queued-tasks 7")
        );

        await RunAsync(silo.Shop, "share dataset shop.parcels --with ads");
        Assert.Contains(share, await RunAsync(silo.Root, "show ads"));
        await RunAsync(silo.Shop, "unshare dataset shop.parcels --with ads");
        Assert.DoesNotContain(share, await RunAsync(silo.Root, "show ads"));

        Assert.Contains("not allowed", (await silo.Shop.OmlAsync("project delete ads")).Error);
        Assert.Contains("not empty", (await silo.Root.OmlAsync("project delete shop")).Error);
        await RunAsync(silo.Root, "delete ads --purge");
        Assert.DoesNotContain("ads", await RunAsync(silo.Root, "list"));

        static async Task<string> RunAsync(ApiCaller caller, string command) =>
            (await caller.OmlAsync($"project {command}")).Done().Out;
    }
}
