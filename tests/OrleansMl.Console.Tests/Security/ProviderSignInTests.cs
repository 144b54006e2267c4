using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Microsoft.Playwright;
using OrleansMl.Console.Security;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Security.Jwt;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Security;

public sealed class ProviderSignInTests(SignInCluster cluster, Browser browser)
{
    private const string Root = SignInCluster.Root;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_sign_in_spans_two_silos_under_a_path_prefix_and_a_sign_out_ends_it_on_both()
    {
        (cluster.Provider.Groups, cluster.Provider.Fault) = (["analysts", "unmapped"], null);
        await using var tab = await browser.OpenAsync(cluster.Entry.Url);
        var signIn = tab.Page.GetByRole(AriaRole.Link, new() { Name = "Sign in with corp" });
        await tab.Page.GotoAsync($"{Root}/runs?phase=failed");
        await signIn.ClickAsync();
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Allow" }).ClickAsync();

        await Expect(tab.Page).ToHaveURLAsync($"{cluster.Main.Url}{Root}/runs?phase=failed");
        await Expect(tab.Page.Locator(".who")).ToContainTextAsync("corp/alice");
        var other = await tab.Context.NewPageAsync();
        await other.GotoAsync($"{cluster.Entry.Url}{Root}");
        await Expect(other.Locator("p.as-of.live")).ToBeVisibleAsync();
        var session = Assert.Single(await tab.Context.CookiesAsync(), cookie =>
            cookie.Name == ConsoleSessions.Cookie
        );
        Assert.Equal((Root, SameSiteAttribute.Strict), (session.Path, session.SameSite));
        Assert.NotNull(await ViewerAfterAsync(session.Value, hours: 11));
        Assert.Null(await ViewerAfterAsync(session.Value, hours: 13));

        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();

        await Expect(other.Locator("p.as-of.closed")).ToBeVisibleAsync();
        Assert.Null(await ViewerAfterAsync(session.Value, hours: 0));
        await signIn.ClickAsync();
        await Expect(tab.Page.GetByText("prompt=login")).ToBeVisibleAsync();
    }

    [Theory]
    [InlineData("state", "does not match any sign-in")]
    [InlineData("nonce", "(nonce)")]
    [InlineData("audience", "audience is not the console's client ID 'oml-console'")]
    [InlineData("signature", "signature is invalid")]
    [InlineData("consent", "returned the error 'access_denied'")]
    public async Task An_invalid_response_is_explained_and_starts_no_session(
        string fault,
        string expected
    )
    {
        using var http = cluster.CreateClient();

        using var response = await cluster.SignInAsync(http, ["analysts"], fault);

        Assert.Contains(expected, await TextAsync(response));
        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        Assert.Contains("<h1>Sign in</h1>", await http.GetStringAsync("runs", Token));
    }

    [Fact]
    public async Task A_response_is_accepted_only_in_the_browser_that_started_the_sign_in()
    {
        using var http = cluster.CreateClient();
        using var other = cluster.CreateClient();
        using var accepted = await cluster.SignInAsync(http, ["analysts"]);

        using var repeated = await other.GetAsync(accepted.RequestMessage!.RequestUri, Token);

        Assert.Equal(HttpStatusCode.OK, accepted.StatusCode);
        Assert.Contains("does not match any sign-in", await TextAsync(repeated));
    }

    [Fact]
    public async Task A_user_without_a_role_gets_instructions_and_is_audited()
    {
        using var http = cluster.CreateClient();

        // With a mapping, a group that is named like a role grants nothing.
        using var response = await cluster.SignInAsync(http, ["admin"]);

        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        Assert.Contains("Your account has no access", await TextAsync(response));
        Assert.Contains("<h1>Sign in</h1>", await http.GetStringAsync("runs", Token));
        var audit = cluster.Main.Services.GetRequiredService<IAuditLog>();
        var entry = (await audit.ListAsync(new AuditQuery("corp/alice", Limit: 1), Token))[0];
        Assert.Equal(("console.sign-in", AuditOutcome.Refused), (entry.Action, entry.Outcome));
    }

    [Fact]
    public void Invalid_options_are_reported_with_their_keys()
    {
        var security = new SecurityOptions();
        security.Jwt.Issuers["corp"] = new JwtIssuerOptions { Authority = cluster.Provider.Url };
        var options = new ConsoleOptions
        {
            SignIn = new()
            {
                Issuer = "crop",
                Scopes = ["profile"],
                RedirectUri = $"{cluster.Main.Url}/callback",
            },
        };

        var result = new SignInOptionsCheck(Options.Create(security)).Validate(null, options);

        Assert.Equal(
            ["Issuer", "ClientId", "Scopes", "RedirectUri"],
            result.Failures!.Select(problem => problem.Split(':')[2])
        );
        Assert.Contains("(corp), got 'crop'", result.FailureMessage);
    }

    private static async Task<string> TextAsync(HttpResponseMessage response) =>
        WebUtility.HtmlDecode(await response.Content.ReadAsStringAsync(Token));

    private Task<Caller?> ViewerAfterAsync(string cookie, int hours) =>
        ActivatorUtilities
            .CreateInstance<ConsoleSessions>(
                cluster.Entry.Services,
                new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddHours(hours))
            )
            .FindViewerAsync(cookie, Token);
}
