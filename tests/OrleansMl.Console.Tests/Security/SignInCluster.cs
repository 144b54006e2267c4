using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Core.Security;

[assembly: AssemblyFixture(typeof(OrleansMl.Console.Tests.Security.SignInCluster))]

namespace OrleansMl.Console.Tests.Security;

/// <summary>
/// An identity provider and two silos under a path prefix. The silos share the cluster's keys and audit log, as they would through
/// PostgreSQL. A sign-in that starts on the entry silo is completed on the main one, as behind a load balancer.
/// </summary>
public sealed class SignInCluster : IAsyncLifetime
{
    /// <summary>The console's path.</summary>
    public const string Root = "/team/ml/console";

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-sign-in-").FullName;

    internal FakeIdentityProvider Provider { get; private set; } = null!;

    internal HostedSilo Main { get; private set; } = null!;

    internal HostedSilo Entry { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Provider = await FakeIdentityProvider.StartAsync();
        const string issuer = "--Security:Jwt:Issuers:corp";
        (string Key, string Value)[] options =
        [
            ("--roles", "gateway,serve"),
            ("--Silo:Dashboard", "true"),
            ("--Gateway:PathBase", "/team/ml"),
            ("--Security:ApiKeys", $"root:{ApiKeyText.Digest(ConsoleWorld.Key)}"),
            ($"{issuer}:Authority", Provider.Url),
            ($"{issuer}:Audiences", "oml-api"),
            ($"{issuer}:RoleClaim", "groups"),
            ($"{issuer}:Roles:analysts", "reader"),
            ($"{issuer}:Roles:shop-team", "shop:admin"),
            ($"{issuer}:Roles:bank-team", "bank:operator"),
            ($"{issuer}:Roles:bank-auditors", "bank:reader"),
            ("--Console:SignIn:Issuer", "corp"),
            ("--Console:SignIn:ClientId", FakeIdentityProvider.ClientId),
            ("--Console:SignIn:ClientSecret", FakeIdentityProvider.ClientSecret),
        ];
        string[] settings = [.. options.SelectMany(option => new[] { option.Key, option.Value })];

        Main = await HostedSilo.StartAsync(Path.Combine(_folder, "main"), settings);
        Entry = await HostedSilo.StartAsync(
            Path.Combine(_folder, "entry"),
            services =>
                services
                    .AddSingleton(Main.Services.GetRequiredService<IClusterKeys>())
                    .AddSingleton(Main.Services.GetRequiredService<IAuditLog>()),
            [.. settings, "--Console:SignIn:RedirectUri", $"{Main.Url}{Root}/sign-in/callback"]
        );
    }

    /// <summary>Creates a client that keeps cookies, as a browser does.</summary>
    public HttpClient CreateClient() => new() { BaseAddress = new Uri($"{Main.Url}{Root}/") };

    /// <summary>Signs in through the provider, and returns the response to the callback.</summary>
    public async Task<HttpResponseMessage> SignInAsync(
        HttpClient http,
        string[] groups,
        string? fault = null
    )
    {
        var token = TestContext.Current.CancellationToken;
        (Provider.Groups, Provider.Fault) = (groups, fault);
        var form = await http.GetStringAsync("sign-in/provider", token);
        return await http.GetAsync(System.Net.WebUtility.HtmlDecode(form.Split('"')[1]), token);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in new IAsyncDisposable?[] { Entry, Main, Provider })
        {
            if (part is not null)
                await part.DisposeAsync();
        }
        Directory.Delete(_folder, recursive: true);
    }
}
