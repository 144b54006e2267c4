using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans;
using Orleans.Hosting;
using OrleansMl.Client.Typed;
using OrleansMl.Services.Serving;

namespace OrleansMl.Silo.Tests.Applications;

public sealed class AppSetupTests
{
    [Theory]
    [InlineData("Workers:Thread=2", "OrleansMl:Workers:Thread: unknown key; did you mean Threads?")]
    [InlineData("Predictor:Threads=many", "OrleansMl:Predictor:Threads: expected an integer")]
    [InlineData(
        "Silo:SiloPort=1",
        "OrleansMl:Silo:SiloPort: applies only to the standalone server"
    )]
    [InlineData("Gateway:PathBase=/team", "OrleansMl:Gateway:PathBase: applies only")]
    [InlineData("ConnectionString=", "OrleansMl:ConnectionString: expected a value")]
    [InlineData("PublicUrl=/ml", "OrleansMl:PublicUrl: expected an http or https URL")]
    public void An_invalid_setting_is_named_as_the_app_wrote_it(string setting, string expected) =>
        Assert.StartsWith(
            expected,
            Assert
                .ThrowsAny<InvalidOperationException>(() => Build([$"OrleansMl:{setting}"]))
                .Message
        );

    [Fact]
    public async Task Only_the_OrleansMl_section_is_read()
    {
        await using var app = Build([
            "Routing:RefreshSeconds=never",
            "Storage:Bucket=photos",
            "OrleansMl:Predictor:SessionLimit=81",
        ]);

        await app
            .Services.GetRequiredService<IAsyncStartupValidator>()
            .ValidateAsync(TestContext.Current.CancellationToken);
        Assert.Equal(
            81,
            app.Services.GetRequiredService<IOptions<PredictorOptions>>().Value.SessionLimit
        );
    }

    [Fact]
    public async Task Training_before_the_silo_has_started_fails_at_once()
    {
        var data = Directory.CreateTempSubdirectory("oml-app-");
        await using (var app = Build([$"OrleansMl:DataDirectory={data.FullName}"]))
        {
            var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
                app
                    .Services.GetRequiredService<OrleansMlContext>()
                    .TrainAsync(
                        [new { Km = 1.0, Fare = 3.0 }],
                        trip => trip.Fare,
                        "fares",
                        cancellationToken: TestContext.Current.CancellationToken
                    )
            );

            Assert.Contains("startup task", error.Message);
        }
        data.Delete(recursive: true);
    }

    [Fact]
    public void The_apps_reminder_table_is_used_in_either_order()
    {
        using var before = Build([], silo => silo.UseInMemoryReminderService().AddOrleansMl());
        using var after = Build([], silo => silo.AddOrleansMl().UseInMemoryReminderService());

        Assert.All([before, after], app =>
            Assert.Equal(
                "InMemoryReminderTable",
                app.Services.GetRequiredService<IReminderTable>().GetType().Name
            )
        );
    }

    [Theory]
    [InlineData("urls=http://0.0.0.0:0")]
    [InlineData("http_ports=0")]
    [InlineData("Kestrel:Endpoints:Web:Url=http://*:0")]
    public async Task Mapped_endpoints_need_authentication_beyond_loopback(string address)
    {
        var data = Directory.CreateTempSubdirectory("oml-app-");
        await using var app = Build([address, $"OrleansMl:DataDirectory={data.FullName}"]);
        app.MapOrleansMlConsole();

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            app.StartAsync(TestContext.Current.CancellationToken)
        );

        Assert.Contains("Set OrleansMl:Security:ApiKeys", error.Message);
        data.Delete(recursive: true);
    }

    [Fact]
    public void Keys_replace_the_fallback_policy_but_not_a_required_one()
    {
        using var app = Build([$"OrleansMl:Security:ApiKeys=root:{new string('a', 64)}"]);
        app.MapOrleansMl();
        app.MapOrleansMlConsole().RequireAuthorization();

        var guarded = ((IEndpointRouteBuilder)app)
            .DataSources.SelectMany(source => source.Endpoints)
            .Where(endpoint => endpoint.Metadata.GetMetadata<IAllowAnonymous>() is null);

        Assert.Contains("/ml/console/", Assert.Single(guarded).DisplayName);
    }

    [Fact]
    public void Unusable_prefixes_are_rejected()
    {
        using var app = Build([]);
        Assert.All(["", "/", "/api", "/{tenant}"], prefix =>
            Assert.Throws<ArgumentException>(() => app.MapOrleansMl(prefix))
        );

        app.MapOrleansMl("api/ml/");
        Assert.Contains(
            "expected '/api/ml'",
            Assert.Throws<ArgumentException>(() => app.MapOrleansMlConsole("/admin")).Message
        );
    }

    [Fact]
    public void A_route_group_requires_the_public_url()
    {
        using var app = Build([]);

        var error = Assert.Throws<InvalidOperationException>(() =>
            app.MapGroup("/team").MapOrleansMl()
        );

        Assert.Contains("Set OrleansMl:PublicUrl", error.Message);
    }

    [Theory]
    [InlineData("Forwarded")]
    [InlineData("X-Forwarded-For")]
    [InlineData("X-Original-For")]
    public async Task Proxied_requests_are_denied_without_authentication(string header)
    {
        await using var app = Build([]);
        app.MapOrleansMl();
        var endpoint = ((IEndpointRouteBuilder)app)
            .DataSources.SelectMany(source => source.Endpoints)
            .First();
        var context = new DefaultHttpContext { RequestServices = app.Services };
        context.Request.Headers[header] = "192.0.2.1";

        await endpoint.RequestDelegate!(context);

        Assert.Equal(StatusCodes.Status403Forbidden, context.Response.StatusCode);
    }

    private static WebApplication Build(string[] settings, Action<ISiloBuilder>? add = null)
    {
        add ??= silo => silo.AddOrleansMl();

        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Configuration.AddCommandLine(settings);
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRouting();
        builder.UseOrleans(silo => add(silo.UseLocalhostClustering()));
        return builder.Build();
    }
}
