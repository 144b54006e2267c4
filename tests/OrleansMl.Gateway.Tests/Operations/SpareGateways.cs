using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.TestSupport.Operations;
using OrleansMl.TestSupport.Security;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>
/// Pools gateways with default options, since compiling 200 routes takes longer than most tests. Gateways cache signatures, so a model or
/// version must have the same one in all tests.
/// </summary>
public sealed class SpareGateways(ClusterWorld world) : IAsyncDisposable
{
    private readonly ConcurrentBag<(WebApplication App, string Spool)> _spare = [];

    public bool TryTake(out (WebApplication App, string Spool) gateway) =>
        _spare.TryTake(out gateway);

    /// <summary>Resets a gateway's fakes and returns it to the pool.</summary>
    public void Return(WebApplication app, string spool)
    {
        var services = app.Services;
        services.GetRequiredService<MemoryCatalog>().Forget();
        services.GetRequiredService<ScriptedEngine>().Forget();
        services.GetRequiredService<WorldPredictor>().Forget();
        services.GetRequiredService<WorldSequences>().Calls.Clear();
        services.GetRequiredService<WorldResidency>().Forget();
        services.GetRequiredService<MemoryAuditLog>().Forget();
        var routes = services.GetRequiredService<ModelRoutes>();
        foreach (var model in world.Models.Keys)
            routes.Invalidate(model);
        _spare.Add((app, spool));
    }

    public async ValueTask DisposeAsync()
    {
        while (_spare.TryTake(out var gateway))
            await EndAsync(gateway.App, gateway.Spool);
    }

    public static async Task EndAsync(WebApplication app, string spool)
    {
        await app.DisposeAsync();
        Directory.Delete(spool, recursive: true);
    }
}
