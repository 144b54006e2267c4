using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Trust;

namespace OrleansMl.Console.Trust;

/// <inheritdoc/>
internal sealed class ConsoleSessionReader : ISessionReader
{
    public Task<Caller?> ReadAsync(HttpContext context) =>
        context
            .RequestServices.GetRequiredService<ConsoleSessions>()
            .FindViewerAsync(ConsoleSessions.Of(context), context.RequestAborted);
}
