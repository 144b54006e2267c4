using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace OrleansMl.Gateway.Operations;

/// <summary>
/// Routes that are mapped by the first request for them, such as the console's. Many silos never get such a request, and mapping
/// these routes takes a noticeable share of the startup time. Thread-safe.
/// </summary>
public sealed class DeferredRoutes(IServiceProvider services) : EndpointDataSource
{
    private readonly Lock _gate = new();
    private volatile Part[] _unmapped = [];
    private volatile Endpoint[] _endpoints = [];
    private volatile ConfigurationReloadToken _changed = new();
    private IEndpointRouteBuilder? _app;

    /// <summary>The routes that have been mapped so far.</summary>
    public override IReadOnlyList<Endpoint> Endpoints => _endpoints;

    /// <inheritdoc/>
    public override IChangeToken GetChangeToken() => _changed;

    /// <summary>Adds routes that are mapped when a request first meets a condition.</summary>
    public void Add(Func<HttpRequest, bool> isNeeded, Action<IEndpointRouteBuilder> map)
    {
        lock (_gate)
            _unmapped = [.. _unmapped, new(isNeeded, map)];
    }

    /// <summary>Maps all remaining routes, for code that lists the application's endpoints.</summary>
    public void MapAll()
    {
        foreach (var part in _unmapped)
            Map(part);
    }

    /// <summary>Adds the middleware that maps the routes. It must run before routing.</summary>
    internal void Use(WebApplication app)
    {
        _app = app;
        _app.DataSources.Add(this);
        app.Use(InvokeAsync);
    }

    private Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        foreach (var part in _unmapped)
        {
            if (part.IsNeeded(context.Request))
                return MapThenContinueAsync(part, context, next);
        }
        return next(context);
    }

    private async Task MapThenContinueAsync(Part part, HttpContext context, RequestDelegate next)
    {
        // The request may be on a socket thread, which other connections are waiting for.
        // Requests share one task, so that a burst of them does not block a pool thread each.
        await (part.Mapping ??= Task.Run(() => Map(part), CancellationToken.None));
        await InvokeAsync(context, next);
    }

    private void Map(Part part)
    {
        lock (_gate)
        {
            if (!_unmapped.Contains(part))
                return;

            var routes = new Builder(services, _app!);
            part.Map(routes);
            _endpoints =
            [
                .. _endpoints,
                .. routes.DataSources.SelectMany(source => source.Endpoints),
            ];

            // The signal rebuilds the router on this thread. Only then may other requests for these routes pass.
            var changed = _changed;
            _changed = new();
            changed.OnReload();
            _unmapped = Array.FindAll(_unmapped, other => other != part);
        }
    }

    private sealed record Part(Func<HttpRequest, bool> IsNeeded, Action<IEndpointRouteBuilder> Map)
    {
        public Task? Mapping { get; set; }
    }

    private sealed class Builder(IServiceProvider services, IEndpointRouteBuilder app)
        : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => services;

        public ICollection<EndpointDataSource> DataSources { get; } = [];

        public IApplicationBuilder CreateApplicationBuilder() => app.CreateApplicationBuilder();
    }
}
