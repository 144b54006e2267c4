using System.Net;
using System.Security.Claims;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.TestingHost;
using OrleansMl.Hosting;

namespace OrleansMl.Silo.Tests.Applications;

/// <summary>An application whose own authentication names the user in a header, and whose fallback policy admits any user.</summary>
public sealed class AppSignInTests : IDisposable
{
    private const string Key = "the-key-of-the-test-0123456789abcdef";

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("oml-app-");
    private readonly TestClusterPortAllocator _ports = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false });

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Users_get_the_roles_that_the_app_maps_them_to()
    {
        await using var app = await StartAsync(user =>
            user.Identity!.Name switch
            {
                "ada" => new OrleansMlUser("ada", "admin"),
                "bob" => new OrleansMlUser("bob", "other:trainer"),
                _ => null,
            }
        );
        const string Put = "PUT /ml/api/v1/topics/notes";

        Assert.Equal(HttpStatusCode.Unauthorized, await SendAsync(Put));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(Put, "User: eve"));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(Put, "User: bob"));
        Assert.Equal(HttpStatusCode.OK, await SendAsync(Put, "User: ada"));
        Assert.Equal(
            HttpStatusCode.OK,
            await SendAsync(Put, "User: ada", "Authorization: Bearer of.the.app")
        );
        Assert.Equal(
            HttpStatusCode.OK,
            await SendAsync(
                Put,
                "User: eve",
                "Authorization: Bearer of.the.app",
                $"X-Api-Key: {Key}"
            )
        );
        Assert.Equal(
            HttpStatusCode.Unauthorized,
            await SendAsync(Put, "User: ada", "X-Api-Key: wrong")
        );
        Assert.Equal(
            HttpStatusCode.Forbidden,
            await SendAsync(Put, "User: ada", "Origin: https://other.example")
        );
        Assert.Equal(HttpStatusCode.OK, await SendAsync("GET /ml/console", "User: ada"));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync("GET /ml/console", "User: eve"));
        Assert.Equal(
            HttpStatusCode.Redirect,
            await SendAsync("GET /ml/console", "Accept: text/html")
        );
        Assert.Equal(
            HttpStatusCode.Redirect,
            await SendAsync("GET /ml/fl/v1/jobs/none", $"X-Api-Key: {Key}")
        );
        await app.StopAsync(Cancel);
    }

    [Fact]
    public async Task Without_authentication_a_customer_is_no_administrator()
    {
        await using var app = await StartAsync(mapUser: null);

        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync("GET /ml/api/v1/keys", "User: eve"));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync("GET /ml/console", "User: eve"));
        Assert.Equal(HttpStatusCode.OK, await SendAsync("GET /ml/health/live"));
        await app.StopAsync(Cancel);
    }

    public void Dispose()
    {
        _http.Dispose();
        _ports.Dispose();
        _data.Delete(recursive: true);
    }

    private async Task<HttpStatusCode> SendAsync(string line, params string[] headers)
    {
        var parts = line.Split(' ');
        using var request = new HttpRequestMessage(new(parts[0]), parts[1])
        {
            Content = new StringContent("{}", null, "application/json"),
        };
        foreach (var header in headers.Select(header => header.Split(": ")))
            request.Headers.Add(header[0], header[1]);

        using var response = await _http.SendAsync(request, Cancel);
        return response.StatusCode;
    }

    private async Task<WebApplication> StartAsync(Func<ClaimsPrincipal, OrleansMlUser?>? mapUser)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        if (mapUser is not null)
            builder.Configuration.AddCommandLine([
                $"OrleansMl:Security:ApiKeys=root:{Convert.ToHexStringLower(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(Key)))}",
            ]);
        builder.Services.AddRouting().AddAuthentication().AddCookie();
        builder
            .Services.AddAuthorizationBuilder()
            .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());
        var (silo, gateway) = _ports.AllocateConsecutivePortPairs(1);
        builder.UseOrleans(orleans =>
            orleans
                .UseLocalhostClustering(silo, gateway)
                .AddOrleansMl(ml => (ml.DataDirectory, ml.MapUser) = (_data.FullName, mapUser))
        );

        var app = builder.Build();
        app.Use(
            (context, next) =>
            {
                if (context.Request.Headers["User"] is [{ } name])
                    context.User = new ClaimsPrincipal(
                        new ClaimsIdentity([new(ClaimTypes.Name, name)], "test")
                    );
                return next(context);
            }
        );
        app.UseAuthorization();
        app.MapOrleansMl();
        app.MapOrleansMlConsole();
        app.MapOrleansMlHealth();
        app.MapOrleansMlDevices().RequireAuthorization();
        await app.StartAsync(Cancel);
        _http.BaseAddress = new Uri(app.Urls.Single());
        return app;
    }
}
