using Microsoft.AspNetCore.Http;
using OrleansMl.Core.Artifacts;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Maintenance;

/// <summary>Protects the files that a request stores from garbage collection until the request ends.</summary>
internal sealed class WriteScopeMiddleware(RequestDelegate next)
{
    // Predictions store nothing, so they skip the allocation.
    public Task InvokeAsync(HttpContext context) =>
        context.RoutedEndpoint()?.Metadata.GetMetadata<QuickEndpoint>() is null
            ? RunInScopeAsync(context)
            : next(context);

    private async Task RunInScopeAsync(HttpContext context)
    {
        using var writes = new ArtifactWriteScope();
        await next(context);
    }
}
