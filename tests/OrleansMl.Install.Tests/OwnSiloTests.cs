using System.Text.RegularExpressions;

namespace OrleansMl.Install.Tests;

/// <summary>An Orleans application outside the checkout adds OrleansMl from the packages, as the hosting guide describes.</summary>
public sealed partial class OwnSiloTests(Packages packages) : IAsyncLifetime
{
    private const string Ready = "GET /team/ml/health/ready";
    private const string Build =
        "dotnet build --output out --use-current-runtime -p:UseSharedCompilation=false -p:RunAnalyzers=false";

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-shop-").FullName;

    private string AppFolder => Path.Combine(_folder, "shop");

    // PostgreSQL runs as another user, who cannot enter the private temporary folder.
    private string DatabaseFolder => $"{_folder}-database";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_app_keeps_its_own_behavior_trains_on_two_silos_and_survives_losing_one()
    {
        Packages.RequireMachines();
        var database = StartDatabaseAsync();
        await Task.WhenAll(database, BuildAppAsync());

        var connection = $"--ConnectionStrings:ml={await database}";
        using (var first = new ShopSilo(AppFolder, primary: null, connection))
        {
            await first.WaitForAsync(Ready, "200 ");
            using var second = new ShopSilo(AppFolder, first, connection);
            await second.WaitForAsync(Ready, "200 ");

            await CheckOwnBehaviorAsync(second);
            Assert.Equal("200 Succeeded", await second.SendAsync("POST /train?run=monday"));
            await CheckPrefixAsync(first);
            await CheckFailoverAsync(first, second);
        }

        await CheckServingOnlyAsync();
        await CheckReadmeAsync();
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

    private static async Task CheckOwnBehaviorAsync(ShopSilo silo)
    {
        Assert.Equal(
            """200 {"KEY-RING":"shop","OPEN-ON":1,"NOTE":null}""",
            await silo.SendAsync("GET /api/v1/status", withKey: false)
        );
        Assert.Equal("410 shop error 410", await silo.SendAsync("GET /gone"));
        Assert.StartsWith($"302 {silo.Url}/Account/Login", await silo.SendAsync("GET /account"));
        Assert.Equal("200 5,5 MB, 0 headers", await silo.SendAsync("POST /photo"));
        Assert.Matches(
            "^200 5,5 MB, 0 headers; .*require a token",
            await silo.SendAsync("POST /as-client")
        );
    }

    private static async Task CheckPrefixAsync(ShopSilo silo)
    {
        const string Gateways = "GET /team/ml/api/v1/gateways";
        Assert.Contains($"\"url\":\"{silo.Url}/team/ml\"", await silo.SendAsync(Gateways));
        Assert.StartsWith("401 {", await silo.SendAsync(Gateways, withKey: false));
        Assert.Equal("303 /team/ml/console", await silo.SendAsync("GET /team/ml"));

        await silo.SignInAsync();
        var page = await silo.SendAsync("GET /team/ml/console/models/parcels-late");
        Assert.StartsWith("200 ", page);
        Assert.Contains("<base href=\"/team/ml/console/\"", page);
        Assert.DoesNotMatch(@">0,\d+<", page);
        Assert.StartsWith(
            "200 ",
            await silo.SendAsync($"GET /team/ml/console/{StyleSheet().Match(page).Value}")
        );

        var (_, models) = await Shell.RunAsync(
            "env",
            $"OML_URL={silo.Url}/team/ml",
            $"OML_API_KEY={ShopSilo.Key}",
            "dotnet",
            "src/OrleansMl.Cli/bin/Release/net11.0/oml.dll",
            "model",
            "list"
        );
        Assert.Contains("parcels-late", models);
    }

    private async Task CheckFailoverAsync(ShopSilo survivor, ShopSilo victim)
    {
        var prediction = await victim.WaitForAsync("POST /predict", "200 0.");

        // Each silo has one slot for the task type, so one of the two tasks runs on the victim.
        string[] tasks = ["wheels", "bells"];
        foreach (var id in tasks)
        {
            Assert.Equal("200 ", await victim.SendAsync($"POST /restock?id={id}"));
            await survivor.WaitForAsync($"GET /team/ml/api/v1/work/{id}", "ordered");
        }

        victim.Kill();
        await File.WriteAllTextAsync(Path.Combine(AppFolder, "delivered"), "", Cancel);

        var results = await Task.WhenAll(
            tasks.Select(id =>
                survivor.WaitForAsync($"GET /team/ml/api/v1/work/{id}", "\"result\":")
            )
        );
        Assert.Contains("resumed at 0.5", string.Concat(results));
        Assert.Equal(prediction, await survivor.WaitForAsync("POST /predict", "200 0."));
    }

    private async Task CheckServingOnlyAsync()
    {
        var output = Path.Combine(AppFolder, "out");
        Directory.Delete(Path.Combine(output, "worker"), recursive: true);
        Assert.Empty(Directory.GetFiles(output, "*orch*", SearchOption.AllDirectories));

        using var alone = new ShopSilo(AppFolder, primary: null);
        await alone.WaitForAsync(Ready, "200 ");

        Assert.Contains(
            "Add the NuGet package OrleansMl.Training",
            await alone.SendAsync("POST /train?run=tuesday")
        );
        Assert.Equal("200 ", await alone.SendAsync("POST /delete"));
        Assert.Contains("parcels", await alone.SendAsync("GET /team/ml/api/v1/trash"));

        using var second = new ShopSilo(AppFolder, alone, "--OrleansMl:DataDirectory=second");
        Assert.Contains("supports only one silo", await second.WaitForExitAsync());
    }

    private async Task CheckReadmeAsync()
    {
        var readme = await File.ReadAllTextAsync(
            Path.Combine(SourceTree.Root, "README.md"),
            Cancel
        );
        var program = CodeBlock()
            .Matches(readme)
            .Single(block => block.Groups["language"].Value == "csharp");
        await File.WriteAllTextAsync(
            Path.Combine(AppFolder, "Program.cs"),
            program.Groups["code"].Value,
            Cancel
        );
        await Shell.CheckAsync(
            "env",
            $"--chdir={AppFolder}",
            "MSBUILDDISABLENODEREUSE=1",
            "bash",
            "-ec",
            $"rm -r out && {Build} --no-restore"
        );

        using var silo = new ShopSilo(AppFolder, primary: null, "--OrleansMl:DataDirectory=readme");
        await silo.WaitForAsync("GET /ml/v2/models/parcels-late/ready", "200 ");
        await silo.WaitForAsync("GET /ml/v2/models/parcels-late/stats", "\"inference_count\":1");
    }

    private async Task<string> StartDatabaseAsync()
    {
        var port = $"{ShopSilo.FindFreePort()}";
        await Shell.CheckAsync("env", "scripts/postgres", "start", DatabaseFolder, port);

        // An application that uses Orleans' ADO.NET providers has a table of this name.
        await Shell.CheckAsync(
            "psql",
            $"postgresql://oml@127.0.0.1:{port}/oml",
            "--command=CREATE TABLE OrleansQuery (shop text)"
        );
        return $"Host=127.0.0.1;Port={port};Database=oml;Username=oml";
    }

    private async Task BuildAppAsync()
    {
        var page = await File.ReadAllTextAsync(
            Path.Combine(SourceTree.Root, "docs/guides/hosting/own-silo.md"),
            Cancel
        );
        var blocks = CodeBlock()
            .Matches(page)
            .ToLookup(block => block.Groups["language"].Value, block => block.Groups["code"].Value);
        var install = blocks["sh"]
            .Single()
            .Replace(
                "nugetconfig\n",
                "nugetconfig\ndotnet nuget remove source nuget\n",
                StringComparison.Ordinal
            )
            .Replace("--version", "--no-restore --version", StringComparison.Ordinal);

        // Third-party packages come from the checkout's restore, and ours must not end up in its cache.
        await Shell.CheckAsync(
            "env",
            $"--chdir={_folder}",
            $"PACKAGES={packages.Folder}",
            $"ROOT={SourceTree.Root}",
            $"GRAIN={blocks["csharp"].Last()}",
            "MSBUILDDISABLENODEREUSE=1",
            "bash",
            "-ec",
            $$"""
            export NUGET_FALLBACK_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} NUGET_PACKAGES=$PWD/packages
            dotnet new web --output shop --no-restore && cd shop
            {{install}}
            cp "$ROOT/tests/OrleansMl.Install.Tests/ShopApp.cs.txt" Program.cs
            cp "$ROOT/examples/parcels.csv" .
            echo "$GRAIN" >DelayGrain.cs
            {{Build}}
            """
        );
    }

    [GeneratedRegex("```(?<language>\\w+)\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex("""(?<=href=")[^"]+\.css""")]
    private static partial Regex StyleSheet();
}
