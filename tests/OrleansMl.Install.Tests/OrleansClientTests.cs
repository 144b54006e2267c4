using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace OrleansMl.Install.Tests;

/// <summary>The Orleans client guide, followed as printed: an app outside the checkout, built from the packages, against three silos.</summary>
public sealed partial class OrleansClientTests(Packages packages) : IAsyncLifetime
{
    private static readonly string[] Silos = ["silo-1", "silo-2", "silo-3"];

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-app-").FullName;
    private readonly string _adminKey = RandomNumberGenerator.GetHexString(64, lowercase: true);

    private string ClusterFolder => Path.Combine(_folder, "cluster");

    private string AppFolder => Path.Combine(_folder, "app");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_guides_program_imports_trains_searches_and_predicts_with_a_trainers_key()
    {
        Packages.RequireMachines();
        await Task.WhenAll(BuildAppAsync(), StartClusterAsync());
        var endpoints = Silos.Select(AddressOf).ToList();
        var connection = await File.ReadAllTextAsync(
            Path.Combine(ClusterFolder, "connection"),
            Cancel
        );

        var (code, output) = await Shell.RunAsync(
            "env",
            $"--chdir={AppFolder}",
            $"OrleansMl__Endpoints={string.Join(',', endpoints)}",
            $"OrleansMl__ApiKey={await CreateTrainerKeyAsync(endpoints[0])}",
            $"ConnectionStrings__oml={connection.Trim()}",
            "dotnet",
            "out/app.dll"
        );

        Assert.True(code == 0, output);
        Assert.Contains("newest dataset: parcels", output);
        Assert.Contains("parcels@2 has 501 rows", output);
        Assert.Contains($"late_share of Kite: {NewestLateShare("Kite")}\n", output);
        Assert.Matches("(?s)run: (Queued|Running).*run: Succeeded", output);
        Assert.Contains("the search registered parcels-best@1", output);
        Assert.Matches(@"probability of a delay: 0\.\d\d", output);
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (Directory.Exists(ClusterFolder))
        {
            // Draining three silos one after another would take longer than the test.
            foreach (var silo in Silos)
                await Shell.RunAsync("env", ClusterCommand("kill", silo));
            await Shell.CheckAsync("env", ClusterCommand("down", "--delete"));
        }

        Directory.Delete(_folder, recursive: true);
    }

    private async Task BuildAppAsync()
    {
        var page = await File.ReadAllTextAsync(
            Path.Combine(SourceTree.Root, "docs/guides/clients/orleans.md"),
            Cancel
        );
        var blocks = CodeBlock()
            .Matches(page)
            .ToLookup(m => m.Groups["language"].Value, m => m.Groups["code"].Value);
        var install = string.Concat(
            blocks["sh"].Where(block => block.StartsWith("dotnet ", StringComparison.Ordinal))
        );

        // The last block replaces the line that connects to a single silo.
        var program = LocalhostClustering()
            .Replace(string.Join('\n', blocks["csharp"].SkipLast(1)), blocks["csharp"].Last());
        await File.WriteAllTextAsync(Path.Combine(_folder, "Program.cs"), program, Cancel);

        // Third-party packages come from the checkout's restore instead of nuget.org, and ours must not end up in its cache.
        await Shell.CheckAsync(
            "env",
            $"--chdir={_folder}",
            $"PACKAGES={packages.Folder}",
            $"EXAMPLES={Path.Combine(SourceTree.Root, "examples")}",
            "MSBUILDDISABLENODEREUSE=1",
            "bash",
            "-ec",
            $$"""
            export NUGET_FALLBACK_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} NUGET_PACKAGES=$PWD/packages
            {{install.Replace(
                "nugetconfig\n",
                "nugetconfig\ndotnet nuget remove source nuget\n",
                StringComparison.Ordinal
            )}}
            mv ../Program.cs .
            dotnet build --no-restore --output out -warnaserror -p:UseSharedCompilation=false
            cp -r "$EXAMPLES" .
            """
        );
    }

    private Task StartClusterAsync() =>
        Shell.CheckAsync("env", ClusterCommand("up", "--silos", $"{Silos.Length}", "--no-build"));

    private string[] ClusterCommand(params string[] arguments)
    {
        var digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(_adminKey)));
        return
        [
            $"OML_CLUSTER_DIR={ClusterFolder}",
            $"OML_CLUSTER_ARGS=--Silo:ClusterId oml --Silo:GatewayPort 0 --Security:ApiKeys root:{digest}",
            "scripts/cluster",
            .. arguments,
        ];
    }

    private string AddressOf(string silo) =>
        $"http://127.0.0.1:{File.ReadAllText(Path.Combine(ClusterFolder, silo, "port")).Trim()}";

    private async Task<string> CreateTrainerKeyAsync(string endpoint)
    {
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Authorization = new("Bearer", _adminKey);
        using var request = new StringContent(
            """{ "name": "app", "roles": ["trainer"] }""",
            Encoding.UTF8,
            "application/json"
        );
        using var response = await http.PostAsync(
            new Uri($"{endpoint}/api/v1/keys"),
            request,
            Cancel
        );
        var body = await response.Content.ReadAsStringAsync(Cancel);
        Assert.True(response.IsSuccessStatusCode, body);

        using var created = JsonDocument.Parse(body);
        return created.RootElement.GetProperty("secret").GetString()!;
    }

    private static string NewestLateShare(string carrier) =>
        File.ReadLines(Path.Combine(SourceTree.Root, "examples/features/carriers.csv"))
            .Select(line => line.Split(','))
            .Last(cells => cells[2] == carrier)[3]
            .TrimEnd('0');

    [GeneratedRegex("```(?<language>\\w+)\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"client\.UseLocalhostClustering.*")]
    private static partial Regex LocalhostClustering();
}
