using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace OrleansMl.Install.Tests;

/// <summary>The application in examples/shop, built from the small hosting package outside the checkout.</summary>
public sealed partial class ExampleShopTests(Packages packages, ITestOutputHelper output)
    : IAsyncLifetime
{
    private const string Ready = "GET /ml/health/ready";
    private const int Orders = 20;

    private static readonly string[] Integrations =
    [
        "Confluent.",
        "librdkafka",
        "NATS.",
        "AWSSDK.",
        "Azure.",
        "Microsoft.Data.SqlClient",
        "MySqlConnector",
        "DocumentFormat.",
    ];

    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(
        int.Parse(
            Environment.GetEnvironmentVariable("OML_TEST_OUTAGE_SECONDS") ?? "25",
            CultureInfo.InvariantCulture
        )
    );

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-example-").FullName;
    private int _delivered;

    private string AppFolder => Path.Combine(_folder, "Shop");

    // PostgreSQL runs as another user, who cannot enter the private temporary folder.
    private string DatabaseFolder => $"{_folder}-database";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_shop_learns_on_two_silos_and_outlasts_a_lost_database_link_and_a_lossy_failover()
    {
        Packages.RequireMachines();
        var port = ShopSilo.FindFreePort();
        await Task.WhenAll(
            Shell.CheckAsync("env", "scripts/postgres", "start", DatabaseFolder, $"{port}"),
            BuildAndRunUnitTestsAsync()
        );
        await CheckPackagesAsync();

        // The silo that loses its link starts first, so that it holds the cluster's singletons.
        using var link = new DatabaseLink(port);
        using var victim = Start(primary: null, link.Port);
        await victim.WaitForAsync(Ready, "200 ");
        using var other = Start(victim, port);
        await other.WaitForAsync(Ready, "200 ");
        var logged = victim
            .Log.TakeWhile(line => !line.Contains("Application started", StringComparison.Ordinal))
            .Where(line => line.Contains(": OrleansMl.", StringComparison.Ordinal))
            .ToList();

        // The console logger writes two lines per entry.
        Assert.InRange(2 * logged.Count, 1, 20);
        output.WriteLine($"OrleansMl logged {logged.Count} entries at startup");

        await CheckSignInAsync(other);
        await CheckMissingIntegrationsAsync(other);
        await victim.WaitForAsync("GET /ready", "200 ");
        await other.WaitForAsync("GET /ready", "200 ");
        await CheckRecommendationsAsync(victim, other);
        await DeliverAsync(other);
        Assert.Equal(Orders, await LearnAsync(other));
        await other.WaitForAsync("GET /ml/api/v1/models/late-orders/watch", "accuracy");

        await CheckOutageAsync(link, victim, other);
        await CheckLossyFailoverAsync(port, victim, other);
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (Directory.Exists(DatabaseFolder))
        {
            await Shell.RunAsync("env", "scripts/postgres", "stop", DatabaseFolder);
            Directory.Delete(DatabaseFolder, recursive: true);
        }

        Directory.Delete(_folder, recursive: true);
    }

    private static async Task<string[]> LocateAsync(ShopSilo silo, int first) =>
        await Task.WhenAll(
            Enumerable
                .Range(first, Orders)
                .Select(id => silo.SendAsync($"GET /orders/{id}/activation"))
        );

    /// <summary>Runs a cycle, and returns how many outcomes are rows. The test's orders are so alike that they may be held back.</summary>
    private static async Task<int> LearnAsync(ShopSilo silo)
    {
        var response = await silo.WaitForAsync("POST /train", "\"heldRows\"");
        var status = JsonElement.Parse(response[Ok.Length..]);
        return status.GetProperty("rows").GetInt32() + status.GetProperty("heldRows").GetInt32();
    }

    private static async Task CheckRecommendationsAsync(ShopSilo first, ShopSilo second)
    {
        await first.SendAsync("GET /Account/Login?name=ada");
        Assert.Equal("200 ", await first.SendAsync("POST /customers/ada/purchases/book-1"));

        var response = await second.SendAsync("GET /customers/ada/recommendations");

        var items = JsonElement
            .Parse(response[Ok.Length..])
            .GetProperty("items")
            .EnumerateArray()
            .Select(item => $"{item}")
            .ToList();
        Assert.Equal(
            10,
            items.Count(item =>
                item.StartsWith("book-", StringComparison.Ordinal) && item != "book-1"
            )
        );
        Assert.Contains(items[0], await first.SendAsync("GET /items/book-1/similar"));
    }

    private static async Task CheckSignInAsync(ShopSilo silo)
    {
        Assert.StartsWith("401 ", await silo.SendAsync("GET /ml/api/v1/models", withKey: false));
        await silo.SendAsync("GET /Account/Login?name=eve");
        Assert.StartsWith("403 ", await silo.SendAsync("GET /ml/api/v1/models", withKey: false));

        await silo.SendAsync("GET /Account/Login?name=ada&role=staff");
        Assert.Contains("app/ada", await silo.SendAsync("GET /ml/console", withKey: false));
        Assert.StartsWith(
            "200 ",
            await silo.SendAsync("PUT /ml/api/v1/topics/notes", withKey: false, json: "{}")
        );
        Assert.Contains("app/ada", await silo.SendAsync("GET /ml/api/v1/audit"));
    }

    private async Task CheckMissingIntegrationsAsync(ShopSilo silo)
    {
        foreach (var package in new[] { "MySql", "SqlServer", "Aws", "Azure" })
            Assert.Contains(
                $"OrleansMl.{package}",
                await silo.SendAsync(
                    $"POST /ml/api/v1/connections/{package.ToLowerInvariant()}/test"
                )
            );

        var (_, import) = await Shell.RunAsync(
            "env",
            $"OML_URL={silo.Url}/ml",
            $"OML_API_KEY={ShopSilo.Key}",
            "dotnet",
            "src/OrleansMl.Cli/bin/Release/net11.0/oml.dll",
            "dataset",
            "import",
            "sheet",
            "tests/OrleansMl.Cases.Tests/Cases/data/orders.xlsx"
        );
        Assert.Contains("OrleansMl.Excel", import);

        const string Bridges = "--OrleansMl:Bridges";
        using var kafka = new ShopSilo(
            AppFolder,
            null,
            $"{Bridges}:Kafka:BootstrapServers=127.0.0.1:1",
            $"{Bridges}:Kafka:Incoming:a=b c"
        );
        using var nats = new ShopSilo(
            AppFolder,
            null,
            $"{Bridges}:Nats:Url=nats://127.0.0.1:1",
            $"{Bridges}:Nats:Incoming:a=B c"
        );
        Assert.Contains("package OrleansMl.Kafka", await kafka.WaitForExitAsync());
        Assert.Contains("package OrleansMl.Nats", await nats.WaitForExitAsync());
    }

    private async Task CheckOutageAsync(DatabaseLink link, ShopSilo victim, ShopSilo other)
    {
        await victim.SendAsync("GET /Account/Login?name=ada&role=staff");

        // Orleans places grains by load, so one silo may get all of the first ones.
        var first = 0;
        var activations = await LocateAsync(victim, first);
        while (
            !activations.Any(each =>
                each.Contains($":{victim.SiloPort}:", StringComparison.Ordinal)
            )
        )
        {
            first += 1_000;
            Assert.True(first < 100_000, "No order's grain was placed on the victim.");
            activations = await LocateAsync(victim, first);
        }

        link.Cut();
        var cut = Stopwatch.StartNew();
        await DeliverAsync(other);
        output.WriteLine(
            $"{Orders} orders were placed and delivered {cut.Elapsed.TotalSeconds:0} s after the cut"
        );
        await other.WaitForAsync("PUT /ml/api/v1/topics/notes", "200 ", json: "{}");
        await victim.WaitForAsync("GET /ml/health", "suspended");
        await DeliverAsync(victim);

        // The victim cannot store its predictions, so their outcomes may be unknown.
        Assert.InRange(await LearnAsync(other), 2 * Orders, 3 * Orders);
        output.WriteLine(
            $"The model learned from them {cut.Elapsed.TotalSeconds:0} s after the cut"
        );
        do
        {
            Assert.Equal(activations, await LocateAsync(victim, first));
            Assert.Equal(activations, await LocateAsync(other, first));
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, Cancel);
        } while (cut.Elapsed < Outage);

        link.Restore();
        cut.Restart();
        await victim.WaitForAsync(Ready, "200 ");
        output.WriteLine(
            $"The silo was ready {cut.Elapsed.TotalSeconds:0} s after the link returned"
        );
        await DeliverAsync(victim);
        Assert.InRange(await LearnAsync(victim), 3 * Orders, 4 * Orders);
        Assert.Equal(activations, await LocateAsync(victim, first));
    }

    private async Task CheckLossyFailoverAsync(int port, ShopSilo first, ShopSilo second)
    {
        const string Model = "GET /ml/api/v1/models/late-orders";
        var activations = await LocateAsync(first, 0);
        var revoked = await CreateKeyAsync("revoked");
        var replicated = await LearnAsync(first);
        await AdministerAsync("""pg_basebackup -D "$0.replica" -c fast --no-sync""");
        var lost = await CreateKeyAsync("lost");
        await DeliverAsync(first);
        Assert.Equal(replicated + Orders, await LearnAsync(first));

        await AdministerAsync(
            """
            scripts/postgres stop "$0"
            touch "$0.replica/standby.signal"
            chown -R --reference="$0" "$0.replica"
            rm -r "$0"
            mv "$0.replica" "$0"
            scripts/postgres start "$0" "$PGPORT"
            psql -c 'SELECT pg_promote()'
            """
        );
        var promoted = Stopwatch.StartNew();
        foreach (var silo in new[] { first, second })
        {
            await silo.WaitForAsync("GET /ml/api/v1/status", "\"isCertain\":true");
            await silo.WaitForAsync(Ready, "200 ");
        }
        output.WriteLine(
            $"The silos recovered {promoted.Elapsed.TotalSeconds:0} s after the failover"
        );

        Assert.Equal(replicated, await LearnAsync(first));
        Assert.StartsWith("200 ", await UseAsync(second, revoked));
        await first.WaitForAsync(
            $"DELETE /ml/api/v1/keys/{revoked.GetProperty("key").GetProperty("id")}",
            "200 "
        );
        foreach (var silo in new[] { first, second })
        {
            Assert.StartsWith("401 ", await UseAsync(silo, revoked));
            Assert.StartsWith("401 ", await UseAsync(silo, lost));
        }

        await DeliverAsync(second);
        Assert.Equal(replicated + Orders, await LearnAsync(second));
        Assert.Equal(activations, await LocateAsync(first, 0));

        Task AdministerAsync(string script) =>
            Shell.CheckAsync(
                "env",
                "PGHOST=127.0.0.1",
                $"PGPORT={port}",
                "PGUSER=oml",
                "bash",
                "-ec",
                script,
                DatabaseFolder
            );

        async Task<JsonElement> CreateKeyAsync(string name)
        {
            var created = await first.SendAsync(
                "POST /ml/api/v1/keys",
                json: $$"""{"name": "{{name}}", "roles": ["reader"]}"""
            );
            return JsonElement.Parse(created.Split(' ', 2)[1]);
        }

        static Task<string> UseAsync(ShopSilo silo, JsonElement key) =>
            silo.SendAsync(Model, key: key.GetProperty("secret").GetString());
    }

    private async Task DeliverAsync(ShopSilo silo)
    {
        foreach (var id in Enumerable.Range(_delivered, Orders))
        {
            var late = id % 2 == 0;
            var order = JsonSerializer.Serialize(
                new
                {
                    carrier = 1,
                    zip = "01067",
                    weightKg = 2.5,
                    distanceKm = late ? 790 : 20,
                    orderedAt = "2026-06-01T10:00:00Z",
                }
            );
            Assert.StartsWith(
                $"200 {{\"value\":{(late ? "true" : "false")},",
                await silo.SendAsync($"PUT /orders/{id}", json: order)
            );
            Assert.Equal("200 ", await silo.SendAsync($"POST /orders/{id}/delivery?late={late}"));
        }
        _delivered += Orders;
    }

    private ShopSilo Start(ShopSilo? primary, int databasePort)
    {
        const string Connections = "--OrleansMl:Sources:Connections";
        var secret = Path.Combine(_folder, "secret");
        File.WriteAllText(secret, "Server=127.0.0.1");
        return new(
            AppFolder,
            primary,
            $"--ConnectionStrings:ml=Host=127.0.0.1;Port={databasePort};Database=oml;Username=oml",
            "--Logging:LogLevel:Microsoft.Hosting.Lifetime=Information",
            "--Logging:LogLevel:OrleansMl=Information",
            $"{Connections}:mysql:Type=MySql",
            $"{Connections}:mysql:Secret=file:{secret}",
            $"{Connections}:sqlserver:Type=SqlServer",
            $"{Connections}:sqlserver:Secret=file:{secret}",
            $"{Connections}:aws:Type=S3",
            $"{Connections}:aws:Bucket=shop",
            $"{Connections}:aws:AccessKeyId=shop",
            $"{Connections}:aws:Endpoint=http://127.0.0.1:1",
            $"{Connections}:aws:Secret=file:{secret}",
            $"{Connections}:azure:Type=AzureBlob",
            $"{Connections}:azure:Container=shop",
            $"{Connections}:azure:Secret=file:{secret}"
        );
    }

    private async Task CheckPackagesAsync()
    {
        var assets = JsonElement.Parse(
            await File.ReadAllTextAsync(
                Path.Combine(AppFolder, "obj", "project.assets.json"),
                Cancel
            )
        );
        var restored = assets
            .GetProperty("libraries")
            .EnumerateObject()
            .Select(library => library.Name)
            .ToList();

        Assert.DoesNotContain(restored, name =>
            Integrations.Any(prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
        );
        output.WriteLine($"The shop restored {restored.Count} packages");
        Assert.Empty(Directory.GetFileSystemEntries(Path.Combine(_folder, "temp"), "oml-*"));
    }

    private Task BuildAndRunUnitTestsAsync() =>
        RunInCopyAsync(
            """
            eval "$(sed -n '/^```sh/,/^```$/{/```/!p}' README.md | sed 's:^dotnet:TMPDIR=$PWD/temp &:')"
            ln -s bin/Debug/net11.0/linux-x64 Shop/out
            """
        );

    private Task RunInCopyAsync(string script) =>
        RunInFolderAsync($"cp -r \"$ROOT/examples/shop/.\" . && mkdir temp\n{script}");

    // Third-party packages come from the checkout's restore if possible, and ours must not end up in its cache.
    private Task RunInFolderAsync(string script) =>
        Shell.CheckAsync(
            "env",
            $"--chdir={_folder}",
            $"PACKAGES={packages.Folder}",
            $"ROOT={SourceTree.Root}",
            "MSBUILDDISABLENODEREUSE=1",
            "UseSharedCompilation=false",
            "UseCurrentRuntimeIdentifier=true",
            "bash",
            "-ec",
            """
            export NUGET_FALLBACK_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} NUGET_PACKAGES=$PWD/packages
            """ + $"\n{script}"
        );
}
