using System.Text.Json;

namespace OrleansMl.Install.Tests;

public sealed partial class ExampleShopTests
{
    private const string OldName = "DistanceKm";
    private const string NewName = "RouteKm";
    private const string Ok = "200 ";

    private string RenamedFolder => Path.Combine(_folder, "renamed", "Shop");

    [Fact]
    public async Task No_order_fails_while_a_renamed_property_is_deployed_silo_by_silo()
    {
        Packages.RequireMachines();
        var port = ShopSilo.FindFreePort();
        await Shell.CheckAsync("env", "scripts/postgres", "start", DatabaseFolder, $"{port}");
        await CreateOrleansTablesAsync(port);
        await BuildBothReleasesAsync();

        using var first = await DeployAsync(AppFolder, port);
        using var second = await DeployAsync(AppFolder, port);
        var openOrder = _delivered++;
        await PlaceOrderAsync(first, openOrder, OldName, late: true);

        await OrderDuringAsync(first.StopAsync(), (second, OldName));
        var starting = DeployAsync(RenamedFolder, port);
        await OrderDuringAsync(starting, (second, OldName));
        using var newFirst = await starting;

        var versions = await OrderDuringAsync(
            Task.CompletedTask,
            (second, OldName),
            (newFirst, NewName)
        );
        Assert.NotEqual(versions[0], versions[1]);

        await OrderDuringAsync(second.StopAsync(), (newFirst, NewName));
        starting = DeployAsync(RenamedFolder, port);
        await OrderDuringAsync(starting, (newFirst, NewName));
        using var newSecond = await starting;

        // This order has outlived both silos and its class.
        await DeliverOrderAsync(newSecond, openOrder, late: true);

        // Continuous training continues with the new class.
        var learned = await LearnAsync(newFirst);
        await OrderDuringAsync(Task.CompletedTask, (newFirst, NewName), (newSecond, NewName));
        Assert.Equal(learned + (2 * Orders), await LearnAsync(newSecond));
        output.WriteLine($"{_delivered} orders were placed and delivered");
    }

    private static async Task<ShopSilo> DeployAsync(string folder, int port)
    {
        var server = $"Host=127.0.0.1;Port={port};Username=oml";
        var silo = new ShopSilo(
            folder,
            null,
            $"--ConnectionStrings:ml={server};Database=oml",
            $"--ConnectionStrings:orleans={server};Database=postgres"
        );
        try
        {
            await silo.WaitForAsync("GET /ready", "200 ");
            await silo.SendAsync("GET /Account/Login?role=staff");
            return silo;
        }
        catch
        {
            silo.Dispose();
            throw;
        }
    }

    private static async Task CreateOrleansTablesAsync(int port)
    {
        var folder = Path.Combine(
            SourceTree.Root,
            "src/OrleansMl.Storage/Operations/Sql/PostgreSql"
        );
        var clustering = await File.ReadAllTextAsync(
            Path.Combine(folder, "queries-clustering.sql"),
            Cancel
        );
        var persistence = await File.ReadAllTextAsync(
            Path.Combine(folder, "queries-persistence.sql"),
            Cancel
        );
        var queries = (clustering + persistence)
            .Split("-- key: ", StringSplitOptions.RemoveEmptyEntries)
            .Select(query => query.Split('\n', 2))
            .Select(query => $"INSERT INTO OrleansQuery VALUES ('{query[0]}', $q${query[1]}$q$);");
        await Shell.CheckAsync(
            "psql",
            $"postgresql://oml@127.0.0.1:{port}/postgres",
            "-f",
            Path.Combine(folder, "0001-orleans.sql"),
            "-c",
            string.Concat(queries)
        );
    }

    /// <summary>Places and delivers orders on the silos until a step has ended, and returns the last version that each one used.</summary>
    private async Task<int[]> OrderDuringAsync(
        Task step,
        params (ShopSilo Silo, string Property)[] targets
    )
    {
        var versions = new int[targets.Length];
        try
        {
            for (var round = 0; round < Orders || !step.IsCompleted; round++)
            {
                foreach (var (index, (silo, property)) in targets.Index())
                    versions[index] = await OrderAsync(silo, property, late: round % 2 == 0);
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, Cancel);
            }
        }
        catch when (step is Task<ShopSilo> starting)
        {
            (await starting).Dispose();
            throw;
        }

        await step;
        return versions;
    }

    private async Task<int> OrderAsync(ShopSilo silo, string property, bool late)
    {
        var id = _delivered++;
        var version = await PlaceOrderAsync(silo, id, property, late);
        await DeliverOrderAsync(silo, id, late);
        return version;
    }

    private static async Task DeliverOrderAsync(ShopSilo silo, int id, bool late)
    {
        var response = await silo.SendAsync($"POST /orders/{id}/delivery?late={late}");
        Assert.True(response == Ok, response);
    }

    private static async Task<int> PlaceOrderAsync(
        ShopSilo silo,
        int id,
        string property,
        bool late
    )
    {
        var order =
            $$"""{"carrier":1,"zip":"01067","weightKg":2.5,"{{property}}":{{(late ? 790 : 20)}},"orderedAt":"2026-06-01T10:00:00Z"}""";

        var placed = await silo.SendAsync($"PUT /orders/{id}", json: order);
        Assert.True(placed.StartsWith(Ok, StringComparison.Ordinal), placed);

        var prediction = JsonElement.Parse(placed[Ok.Length..]);
        Assert.Equal(late, prediction.GetProperty("value").GetBoolean());
        return prediction.GetProperty("version").GetInt32();
    }

    private Task BuildBothReleasesAsync() =>
        RunInCopyAsync(
            $"""
            mkdir renamed && cp -r Shop renamed && sed -i s/{OldName}/{NewName}/g renamed/Shop/*.cs
            for app in Shop renamed/Shop; do
              RestoreAdditionalProjectSources=$PACKAGES dotnet build $app
              ln -s bin/Debug/net11.0/linux-x64 $app/out
            done
            """
        );
}
