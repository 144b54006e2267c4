using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace OrleansMl.Gateway.Tests.Serving;

/// <summary>Runs a callback when response headers are written, which for short responses is after all handlers.</summary>
internal sealed class SlowHeads(Action happens) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app =>
        {
            app.Use(
                (context, rest) =>
                {
                    context.Response.OnStarting(() =>
                    {
                        happens();
                        return Task.CompletedTask;
                    });
                    return rest(context);
                }
            );
            next(app);
        };
}
