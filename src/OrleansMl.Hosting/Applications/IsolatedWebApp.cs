using System.Security.Claims;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using OrleansMl.Hosting.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Hosting.Applications;

/// <summary>
/// Runs the gateway and the console as a web application of their own, without a listener. Its separate container keeps its JSON,
/// OpenAPI, gRPC, Blazor, health check and data protection settings apart from the application's (ADR 0034).
/// </summary>
internal sealed class IsolatedWebApp(IServiceCollection registrations, IServiceProvider host)
    : IHostedLifecycleService
{
    private RequestDelegate? _pipeline;

    // Never disposed, because its container would also dispose the services that it borrows from the application.
    private WebApplication? _app;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var routes = host.GetRequiredService<AppRoutes>();
        if (routes.Prefix is null)
            return;

        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions
            {
                ApplicationName = typeof(IsolatedWebApp).Assembly.GetName().Name,
                ContentRootPath = AppContext.BaseDirectory,
                EnvironmentName = Environments.Production,
            }
        );
        var listener = new NoListener(pipeline => _pipeline = pipeline);
        builder
            .Services.AddSingleton<IServer>(listener)
            .AddSingleton<IHostLifetime>(listener)
            .AddSingleton<IStartupFilter>(listener);
        SharedServices.Add(builder.Services, registrations, host);

        var configuration = host.GetRequiredService<SiloConfiguration>();
        var withConsole = routes.HasConsole && configuration.HasConsole;
        builder.Services.AddSiloRoutes(configuration, withConsole);

        _app = builder.Build();
        _app.MapSiloRoutes(configuration, withConsole);
        await _app.StartAsync(cancellationToken);
    }

    /// <summary>Handles a request, and then restores it for the application's middleware.</summary>
    public async Task InvokeAsync(HttpContext context, PathString prefix, PathString path)
    {
        if (_app is null || _pipeline is not { } pipeline)
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }

        using var culture = InvariantCultureScope.Enter();
        await using var scope = _app.Services.CreateAsyncScope();
        var request = context.Request;
        var endpoint = context.GetEndpoint();
        var outer = (
            context.RequestServices,
            context.User,
            request.PathBase,
            request.Path,
            request.RouteValues
        );

        context.Features.Get<IStatusCodePagesFeature>()?.Enabled = false;
        // The console's cookies only sign users in and protect forms, so they need no consent.
        context.Features.Set<IResponseCookiesFeature>(new ResponseCookiesFeature(context.Features));
        context.SetEndpoint(null);
        context.RequestServices = scope.ServiceProvider;
        context.User = new ClaimsPrincipal(new ClaimsIdentity());
        request.PathBase += prefix;
        request.Path = path;
        request.RouteValues = [];
        try
        {
            await pipeline(context);
        }
        finally
        {
            (
                context.RequestServices,
                context.User,
                request.PathBase,
                request.Path,
                request.RouteValues
            ) = outer;
            context.SetEndpoint(endpoint);
        }
    }

    // Closes the console's live connections, for which the application's server would otherwise wait.
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _app?.Lifetime.StopApplication();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) =>
        _app?.StopAsync(cancellationToken) ?? Task.CompletedTask;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
