using System.Net;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using OrleansMl.Client;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Services.Work;

[assembly: AssemblyFixture(typeof(OrleansMl.Console.Tests.Sweep.SweepSite))]

namespace OrleansMl.Console.Tests.Sweep;

/// <summary>A silo below a proxy's path with two projects, and an administrator of one of them. It starts when a test first needs it.</summary>
public sealed class SweepSite : IAsyncDisposable
{
    /// <summary>The proxy's path.</summary>
    public const string PathBase = "/team/ml";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-sweep-");
    private readonly Dictionary<Type, Task> _seeded = [];
    private readonly Dictionary<HttpClient, CookieContainer> _cookies = [];
    private Task? _started;
    private HostedSilo? _silo;
    private OrleansMlClient? _client;
    private HttpClient? _api;
    private ConsoleTab? _tab;

    /// <summary>The viewer's project.</summary>
    public SweepProject Own { get; private set; } = null!;

    /// <summary>The project that the viewer must not see. Its name is in all of its names and texts, and in no text of the console.</summary>
    public SweepProject Other { get; private set; } = null!;

    /// <summary>Requests pages as an administrator of <see cref="Own"/>.</summary>
    public HttpClient Viewer { get; private set; } = null!;

    /// <summary>Requests pages as the cluster's administrator.</summary>
    public HttpClient Root { get; private set; } = null!;

    /// <summary>The address of the console, with a trailing slash.</summary>
    public Uri Console => new($"{_silo!.Url}{PathBase}/console/");

    /// <summary>Starts the silo and creates an area's resources in both projects, unless that has been done.</summary>
    public async Task PrepareAsync<TArea>()
        where TArea : ISweptArea
    {
        await (_started ??= StartAsync());
        if (!_seeded.TryGetValue(typeof(TArea), out var seeded))
            _seeded[typeof(TArea)] = seeded = SeedAsync();
        await seeded;

        // The other project comes last, so that an unfiltered list of the newest items would show it.
        async Task SeedAsync()
        {
            await TArea.SeedAsync(Own);
            await TArea.SeedAsync(Other);
        }
    }

    /// <summary>Returns the one tab of the sweep, which then has a client's session. The browser closes it.</summary>
    public async Task<ConsoleTab> GetTabAsync(Browser browser, HttpClient viewer)
    {
        if (_tab is null)
        {
            _tab = await browser.OpenAsync(_silo!.Url);
            // Without Blazor, a live page stays as the server rendered it while axe looks at it.
            await _tab.Page.RouteAsync("**/blazor.web.js*", route => route.AbortAsync());
        }

        var session = _cookies[viewer].GetCookies(Console)["oml-console"]!;
        await _tab.Context.AddCookiesAsync([
            new()
            {
                Name = session.Name,
                Value = session.Value,
                Domain = Console.Host,
                Path = session.Path,
            },
        ]);
        return _tab;
    }

    /// <summary>Signs in with a key, and returns a client with the session. The site disposes of it.</summary>
    public async Task<HttpClient> SignInAsync(string key)
    {
        var cookies = new CookieContainer();
        var http = new HttpClient(new SocketsHttpHandler { CookieContainer = cookies })
        {
            BaseAddress = Console,
        };
        _cookies[http] = cookies;

        using var page = PageMarkup.Parse(await http.GetStringAsync("sign-in", Own.Token));
        var fields = page.QuerySelectorAll<IHtmlInputElement>("input")
            .ToDictionary(input => input.Name!, input => input.Value);
        (fields["key"], fields["return"]) = (key, "/console/features");
        using var form = new FormUrlEncodedContent(fields);
        using var response = await http.PostAsync("sign-in", form, Own.Token);
        response.EnsureSuccessStatusCode();
        return http;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _cookies.Keys.Concat<IDisposable?>([_api, _client]))
            client?.Dispose();
        if (_silo is not null)
            await _silo.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private async Task StartAsync()
    {
        _silo = await HostedSilo.StartAsync(
            Path.Combine(_folder.FullName, "data"),
            services => services.AddWork<EchoWork>(EchoWork.Kind),
            [
                "--Gateway:PathBase",
                PathBase,
                "--Security:ApiKeys",
                $"root:{ApiKeyText.Digest(ConsoleWorld.Key)}",
                "--Code:Launcher=None",
                "--Code:Enabled",
                "true",
            ]
        );
        var gateway = new Uri($"{_silo.Url}{PathBase}/");
        _client = new(
            new OrleansMlClientOptions { Endpoints = [gateway], ApiKey = ConsoleWorld.Key }
        );
        _api = new()
        {
            BaseAddress = gateway,
            DefaultRequestHeaders = { Authorization = new("Bearer", ConsoleWorld.Key) },
        };
        Own = new("shop", _client, _api, _silo.Services, _folder.FullName);
        Other = new("zanzibar", _client, _api, _silo.Services, _folder.FullName);
        await Own.CreateAsync();
        await Other.CreateAsync();

        var key = await _client.Keys.CreateAsync(
            new ApiKeyRequest
            {
                Name = "viewer",
                Roles = [],
                ProjectRoles = new Dictionary<string, IReadOnlyList<AccessRole>>
                {
                    [Own.Name] = [AccessRole.Admin],
                },
            },
            Own.Token
        );
        Viewer = await SignInAsync(key.Secret!);
        Root = await SignInAsync(ConsoleWorld.Key);
    }
}
