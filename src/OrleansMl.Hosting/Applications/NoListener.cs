using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;

namespace OrleansMl.Hosting.Applications;

/// <summary>Replaces the server and the signal handling of the <see cref="IsolatedWebApp"/>, and hands out its request pipeline.</summary>
internal sealed class NoListener(Action<RequestDelegate> onBuilt)
    : IServer,
        IHostLifetime,
        IStartupFilter
{
    public IFeatureCollection Features { get; } = new FeatureCollection();

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app =>
        {
            app.Use(pipeline =>
            {
                onBuilt(pipeline);
                return pipeline;
            });
            next(app);
        };

    public Task StartAsync<TContext>(
        IHttpApplication<TContext> application,
        CancellationToken cancellationToken
    )
        where TContext : notnull => Task.CompletedTask;

    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() { }
}
