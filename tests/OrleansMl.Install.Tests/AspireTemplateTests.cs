using System.Text.RegularExpressions;

namespace OrleansMl.Install.Tests;

/// <summary>Builds <c>dotnet new orleansml</c> from the packages, and runs it under Aspire's orchestrator.</summary>
public sealed partial class AspireTemplateTests(Packages packages) : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-aspire-").FullName;
    private readonly string _database = Path.Combine(
        Path.GetTempPath(),
        $"oml-aspire-{Guid.NewGuid():N}"
    );

    [Fact]
    public async Task The_templates_app_serves_a_prediction_from_two_silos_on_PostgreSQL()
    {
        Packages.RequireMachines();
        await BuildAsync();

        var ports = Enumerable.Range(0, 4).Select(_ => ShopSilo.FindFreePort()).ToList();
        await Shell.CheckAsync("env", "scripts/postgres", "start", _database, $"{ports[0]}");
        var output = await RunAsync(
            $$"""
            export ConnectionStrings__mldb='Host=127.0.0.1;Port={{ports[
                0
            ]}};Database=oml;Username=oml' ApiPort={{ports[1]}}
            export ASPNETCORE_URLS=http://127.0.0.1:{{ports[
                2
            ]}} ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL=http://127.0.0.1:{{ports[3]}}
            export DOTNET_ENVIRONMENT=Development ASPIRE_ALLOW_UNSECURED_TRANSPORT=true DcpPublisher__WaitForResourceCleanup=true
            dotnet Shop/AppHost/bin/Debug/net11.0/AppHost.dll >host.log 2>&1 &
            host=$!
            trap 'set +e; kill $host; wait $host; cat host.log' EXIT

            get() { curl --silent --fail --noproxy localhost --max-time 30 "http://localhost:$ApiPort/$1"; }
            until get health; do kill -0 $host; [ $SECONDS -lt 400 ]; sleep 0.2; done
            get 'predict?carrier=Kite&weightKg=2&distanceKm=300&express=true'
            echo " silos: $(ls -m Shop/AppHost/oml-data/mldb)"
            """
        );

        Assert.Matches("""Healthy\{"lateProbability":0\.\d+\} silos: ml-1, ml-2""", output);
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (Directory.Exists(_database))
        {
            await Shell.RunAsync("env", "scripts/postgres", "stop", _database);
            Directory.Delete(_database, recursive: true);
        }
        Directory.Delete(_folder, recursive: true);
    }

    private async Task BuildAsync()
    {
        var create = FirstCodeBlock("aspire")
            .Split('\n')
            .Where(line => line.StartsWith("dotnet new", StringComparison.Ordinal))
            .Select(line => $"{line} --debug:custom-hive $PWD/hive");
        await RunAsync(
            string.Join('\n', create)
                .Replace("--name", "--no-update-check --name", StringComparison.Ordinal)
        );

        // The guides' classes must compile against the packages.
        foreach (var guide in (string[])["custom-tasks", "custom-strategies"])
            await File.WriteAllTextAsync(
                Path.Combine(_folder, "Shop/Silo", $"{guide}.cs"),
                FirstCodeBlock(guide),
                TestContext.Current.CancellationToken
            );

        await RunAsync(
            "dotnet build Shop/AppHost -p:UseSharedCompilation=false -p:NuGetAudit=false"
        );
    }

    // Third-party packages come from the checkout's restore, and ours must not end up in its cache.
    private async Task<string> RunAsync(string script)
    {
        var (code, output) = await Shell.RunAsync(
            "env",
            $"--chdir={_folder}",
            $"PACKAGES={packages.Folder}",
            "MSBUILDDISABLENODEREUSE=1",
            "DOTNET_CLI_TELEMETRY_OPTOUT=1",
            "ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true",
            "ASPIRE_VERSION_CHECK_DISABLED=true",
            "bash",
            "-ec",
            $$"""
            export NUGET_FALLBACK_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} NUGET_PACKAGES=$PWD/packages
            {{script}}
            """
        );
        Assert.True(code == 0, output);
        return output;
    }

    private static string FirstCodeBlock(string guide) =>
        CodeBlock()
            .Match(
                File.ReadAllText(Path.Combine(SourceTree.Root, $"docs/guides/hosting/{guide}.md"))
            )
            .Groups["code"]
            .Value;

    [GeneratedRegex("```\\w+\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
