using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Client;
using OrleansMl.Client.Trust;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Cases.Tests.Projects;

/// <summary>A silo with keys on and the projects <c>shop</c> and <c>lab</c>. The shop has a dataset, a feature view, a model and a topic.</summary>
public sealed class ProjectsSilo : IAsyncLifetime
{
    /// <summary>The keys of a quick training configuration for <see cref="Parcels"/>.</summary>
    public const string Trees =
        "input_features: { except: [ordered] }, output_features: [{ name: late, type: binary }], model_type: trees, trees: { num_iterations: 5 }";

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-projects-").FullName;
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromMinutes(5) };
    private readonly ECDsa _issuerKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <summary>The cluster administrator.</summary>
    public ApiCaller Root { get; private set; } = null!;

    /// <summary>An administrator of the project <c>shop</c>.</summary>
    public ApiCaller Shop { get; private set; } = null!;

    /// <summary>An administrator of the project <c>lab</c>.</summary>
    public ApiCaller Lab { get; private set; } = null!;

    public Uri Address => _http.BaseAddress!;

    /// <summary>The port for Orleans clients.</summary>
    public int OrleansPort { get; private set; }

    /// <summary>The silo's import root.</summary>
    public string Inbox => Path.Combine(_folder, "inbox");

    /// <summary>A CSV file of parcels, in the shop's import folder.</summary>
    public string Parcels => Path.Combine(Inbox, "shop", "parcels.csv");

    /// <summary>A CSV file with a value for each carrier of <see cref="Parcels"/>.</summary>
    public string Carriers => Path.Combine(Inbox, "carriers.csv");

    /// <summary>Writes a file and returns its path.</summary>
    public string Write(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }

    /// <summary>Creates a key with the options of <c>oml key create</c>.</summary>
    public async Task<ApiCaller> CreateKeyAsync(string options)
    {
        var created = (await Root.OmlAsync($"key create {options} --json")).Done().Json;
        return new ApiCaller(_http, created.GetProperty("secret").GetString()!);
    }

    /// <summary>Returns an administrator of the shop who has a token of the identity provider <c>corp</c>.</summary>
    public ApiCaller SignIn(string subject, string objectId)
    {
        var claims = new
        {
            iss = "corp",
            aud = "oml",
            sub = subject,
            oid = objectId,
            roles = new[] { "shop:admin" },
            exp = TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeSeconds(),
        };
        var signed = $"{Encode(new { alg = "ES256", kid = "e1" })}.{Encode(claims)}";
        var signature = _issuerKey.SignData(
            Encoding.ASCII.GetBytes(signed),
            HashAlgorithmName.SHA256
        );
        return new ApiCaller(_http, $"{signed}.{Base64Url.EncodeToString(signature)}");

        static string Encode(object part) =>
            Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(part));
    }

    /// <summary>Shares resources of the shop, such as <c>dataset shop.parcels</c>, with the lab, or revokes the shares.</summary>
    public async Task ShareAsync(bool isShared, params string[] resources)
    {
        foreach (var resource in resources)
            (
                await Shop.OmlAsync(
                    $"project {(isShared ? "share" : "unshare")} {resource} --with lab"
                )
            ).Done();
    }

    /// <inheritdoc/>
    /// <summary>Starts an Orleans client that authenticates with the caller's key.</summary>
    public async Task<IHost> ConnectAsync(ApiCaller caller)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.ClearProviders();
        var gateway = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [Address], ApiKey = caller.Key }
        );
        // The host disposes of the client.
        builder.Services.AddSingleton(_ => gateway);
        builder.UseOrleansClient(client =>
        {
            client.UseLocalhostClustering(OrleansPort, serviceId: "oml", clusterId: "oml");
            client.UseOrleansMlToken(gateway, new ClusterTokenRequest());
        });

        var host = builder.Build();
        _ = host.Services.GetRequiredService<OrleansMlClient>();
        await host.StartAsync(TestContext.Current.CancellationToken);
        return host;
    }

    public async ValueTask InitializeAsync()
    {
        var rows = Enumerable
            .Range(0, 200)
            .Select(i =>
                $"2025-01-{1 + (i % 28):00},{"ABC"[i % 3]},{i * 37 % 101},{(i * 37 % 101 > 60 ? "yes" : "no")}\n"
            );
        Write("inbox/shop/parcels.csv", $"ordered,carrier,km,late\n{string.Concat(rows)}");
        Write("inbox/carriers.csv", "carrier,rating\nA,1.5\nB,2.5\nC,3.5\n");
        await StartAsync();

        (await Root.OmlAsync("project create shop")).Done();
        (await Root.OmlAsync("project create lab")).Done();
        Shop = await CreateKeyAsync("shop --role shop:admin");
        Lab = await CreateKeyAsync("lab --role lab:admin");

        (await Shop.OmlAsync($"dataset import shop.parcels {Parcels}")).Done();
        (await Shop.OmlAsync($"dataset import shop.carriers {Carriers}")).Done();
        (await Shop.OmlAsync("topic create shop.events")).Done();
        await Shop.SucceedAsync(
            "PUT features/shop.ratings",
            "{ dataset: shop.carriers, keys: [carrier] }"
        );
        var config = Write(
            "late.yaml",
            $"{{ model: shop.late, dataset: shop.parcels, features: [shop.ratings], {Trees} }}"
        );
        (await Shop.OmlAsync($"train {config} --run-id first --follow")).Done();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await CasesSilo.OmlAt(null, "down", "--data", Path.Combine(_folder, "data"));
        _http.Dispose();
        _issuerKey.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task StartAsync()
    {
        var data = Path.Combine(_folder, "data");
        var point = _issuerKey.ExportParameters(includePrivateParameters: false).Q;
        var keys = Write(
            "issuer.json",
            $$"""{"keys":[{"kty":"EC","crv":"P-256","kid":"e1","x":"{{Base64Url.EncodeToString(point.X)}}","y":"{{Base64Url.EncodeToString(point.Y)}}"}]}"""
        );
        var up = await CasesSilo.OmlAt(
            "http://127.0.0.1:0",
            "up",
            "--detach",
            "--data",
            data,
            "--grpc-url",
            "http://127.0.0.1:0",
            "--json",
            "--",
            "--OrleansMl:Reports:Automatic=false",
            $"--Gateway:ImportRoots:0={Inbox}",
            $"--Security:ApiKeys=root:{Convert.ToHexStringLower(SHA256.HashData("the key of the projects test"u8))}",
            $"--Security:Jwt:Issuers:corp:KeysFile={keys}",
            "--Security:Jwt:Issuers:corp:Issuer=corp",
            "--Security:Jwt:Issuers:corp:Audiences:0=oml",
            "--Silo:GatewayPort=0",
            "--Code:Enabled=true",
            "--Code:Launcher=None"
        );
        _http.BaseAddress = new Uri(up.Done().Json.GetProperty("url").GetString()!);
        Root = new ApiCaller(_http, "the key of the projects test");

        using var record = JsonDocument.Parse(
            await File.ReadAllTextAsync(
                Path.Combine(data, "silo.json"),
                TestContext.Current.CancellationToken
            )
        );
        OrleansPort = record.RootElement.GetProperty("gatewayPort").GetInt32();
    }
}
