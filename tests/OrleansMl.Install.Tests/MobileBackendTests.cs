using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace OrleansMl.Install.Tests;

/// <summary>The backend and the phones of the guide, built from the packages outside the checkout.</summary>
public sealed partial class MobileBackendTests(Packages packages) : IAsyncLifetime
{
    private const string Secret = "the-backends-secret";
    private const string Jobs = "/ml/api/v1/federated/jobs";

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-backend-").FullName;

    private readonly List<string> _blocks =
    [
        .. ShellBlock()
            .Matches(
                File.ReadAllText(
                    Path.Combine(SourceTree.Root, "docs/guides/federated/mobile-backend.md")
                )
            )
            .Select(block => block.Value),
    ];

    // PostgreSQL runs as another user, who cannot enter the private temporary folder.
    private string DatabaseFolder => $"{_folder}-database";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Phones_behind_a_backend_that_loses_a_silo_get_the_weights_of_directly_connected_ones()
    {
        Packages.RequireMachines();
        var port = ShopSilo.FindFreePort();
        await Task.WhenAll(
            Shell.CheckAsync("env", "scripts/postgres", "start", DatabaseFolder, $"{port}"),
            BuildAsync()
        );

        using var first = await StartSiloAsync(port);
        using var second = await StartSiloAsync(port);
        using var victim = await StartSiloAsync(port);
        var backends = string.Join(',', victim.Url, first.Url, second.Url);

        // The phones know neither an enrolment token nor the cluster's own routes.
        var phones = RunAsync(
            first,
            _blocks[2]
                .Replace(
                    "http://localhost:5000/phones",
                    Under("/phones", backends),
                    StringComparison.Ordinal
                )
                .Replace("http://localhost:5000", first.Url, StringComparison.Ordinal)
        );
        await Task.WhenAny(
                phones,
                first.WaitForAsync($"GET {Jobs}/parcels-phones", "\"succeededRounds\":1")
            )
            .Unwrap();
        await first.WaitForAsync($"GET {Jobs}/parcels-phones", "\"roundPhase\":\"open\"");
        victim.Kill();
        await phones;

        await RunAsync(
            first,
            $"""
            sed 's/parcels-phones/parcels-direct/' "$EXAMPLES/federated-backend/job.yaml" | oml federated-job create -
            export OML_ENROLMENT_TOKEN=$(curl -sf -H "X-Api-Key: $OML_API_KEY" -H 'Content-Type: application/json' -d {"{}"} "$OML_URL/api/v1/federated/enrolments" | sed 's/.*"token":"\([^"]*\).*/\1/')
            dotnet phones/out/phones.dll "$OML_URL" parcels-direct "$EXAMPLES/parcels.csv" 50
            """
        );

        var (relayed, direct) = (
            await ReadRoundsAsync(first, "parcels-phones"),
            await ReadRoundsAsync(first, "parcels-direct")
        );
        Assert.Equal([50, 50, 50], relayed.Select(round => round.Updates));
        Assert.Equal(3, relayed.DistinctBy(round => round.Weights).Count());
        Assert.Equal(direct, relayed);

        Assert.Contains("\"rounds\":3", await SendAsPhoneAsync(second, HttpMethod.Get, Secret));
        Assert.Equal(
            $"{HttpStatusCode.Forbidden} ",
            await SendAsPhoneAsync(second, HttpMethod.Delete, "a guess")
        );
        await SendAsPhoneAsync(second, HttpMethod.Delete, Secret);
        Assert.DoesNotContain("rounds", await SendAsPhoneAsync(first, HttpMethod.Get, Secret));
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

    private static string Under(string prefix, string urls) =>
        urls.Replace(",", $"{prefix},", StringComparison.Ordinal) + prefix;

    private static async Task<List<(int Updates, string? Weights)>> ReadRoundsAsync(
        ShopSilo silo,
        string job
    ) =>
        [
            .. JsonElement
                .Parse((await silo.SendAsync($"GET {Jobs}/{job}/rounds"))["200 ".Length..])
                .EnumerateArray()
                .Where(round => round.GetProperty("phase").ValueEquals("done"))
                .Select(round =>
                    (
                        round.GetProperty("accepted").GetInt32(),
                        round.GetProperty("result").GetProperty("base").GetString()
                    )
                ),
        ];

    private static async Task<string> SendAsPhoneAsync(
        ShopSilo silo,
        HttpMethod method,
        string secret
    )
    {
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(method, $"{silo.Url}/phones/me");
        request.Headers.Add("Phone-Id", "phone-7");
        request.Headers.Add(
            "Phone-Signature",
            Convert.ToHexString(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), "phone-7"u8))
        );

        using var response = await http.SendAsync(request, Cancel);
        return $"{response.StatusCode} {await response.Content.ReadAsStringAsync(Cancel)}";
    }

    private async Task<ShopSilo> StartSiloAsync(int database)
    {
        var silo = new ShopSilo(
            Path.Combine(_folder, "backend"),
            primary: null,
            $"--ConnectionStrings:ml=Host=127.0.0.1;Port={database};Database=oml;Username=oml",
            $"--PhoneSecret={Secret}",
            "--Orleans:Endpoints:AdvertisedIPAddress=127.0.0.1",
            $"--Orleans:Endpoints:SiloPort={ShopSilo.FindFreePort()}",
            "--Orleans:Endpoints:GatewayPort=0",
            "--OrleansMl:Federated:Devices:IdleSeconds=2"
        );
        await silo.WaitForAsync("GET /ml/health/ready", "200 ");
        return silo;
    }

    // Third-party packages come from the checkout's restore, and ours must not end up in its cache.
    private Task BuildAsync() =>
        RunAsync(
            silo: null,
            "export NUGET_FALLBACK_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} NUGET_PACKAGES=$PWD/packages\n"
                + _blocks[0]
                    .Replace(
                        "nugetconfig\n",
                        "nugetconfig\ndotnet nuget remove source nuget\n",
                        StringComparison.Ordinal
                    )
                    .Replace("--version", "--no-restore --version", StringComparison.Ordinal)
        );

    private Task RunAsync(ShopSilo? silo, string commands) =>
        Shell.CheckAsync(
            "env",
            $"--chdir={_folder}",
            $"PACKAGES={packages.Folder}",
            $"EXAMPLES={SourceTree.Root}/examples",
            $"PATH={SourceTree.Root}/src/OrleansMl.Cli/bin/Release/net11.0:{Environment.GetEnvironmentVariable("PATH")}",
            $"OML_URL={silo?.Url}/ml",
            $"OML_API_KEY={ShopSilo.Key}",
            $"PhoneSecret={Secret}",
            "MSBUILDDISABLENODEREUSE=1",
            "UseSharedCompilation=false",
            "timeout",
            "900",
            "bash",
            "-ec",
            commands
        );

    [GeneratedRegex("(?<=```(?:ba)?sh\n).*?(?=```)", RegexOptions.Singleline)]
    private static partial Regex ShellBlock();
}
