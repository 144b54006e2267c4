using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Testing.Operations;
using OrleansMl.Testing.Security;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>
/// Gateways without options of a test's own, which one test after another has to itself: to compile two hundred routes takes longer
/// than most tests. A model or version has one signature in all tests, since a gateway remembers it.
/// </summary>
public sealed class SpareGateways(ClusterWorld world) : IAsyncDisposable
{
    private readonly ConcurrentBag<(WebApplication App, string Spool)> _spare = [];

    public bool TryTake(out (WebApplication App, string Spool) gateway) =>
        _spare.TryTake(out gateway);

    /// <summary>Takes a gateway back, with its fakes as they were at first.</summary>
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
