using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Security;

/// <inheritdoc/>
internal sealed class ConsoleSessionReader : ISessionReader
{
    public Task<Caller?> ReadAsync(HttpContext context) =>
        context
            .RequestServices.GetRequiredService<ConsoleSessions>()
            .FindViewerAsync(ConsoleSessions.Of(context), context.RequestAborted);
}
