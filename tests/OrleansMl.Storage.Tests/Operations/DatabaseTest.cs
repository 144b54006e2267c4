using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Core.Training;
using OrleansMl.Storage.Operations;
using OrleansMl.TestSupport.Artifacts;
using OrleansMl.TestSupport.Operations;
using OrleansMl.TestSupport.Security;
using OrleansMl.TestSupport.Serving;
using OrleansMl.TestSupport.Training;

namespace OrleansMl.Storage.Tests.Operations;

/// <summary>A contract suite that runs against one database, or the fakes that others test with (no provider); each test has a fresh one.</summary>
public abstract partial class DatabaseTest(DatabaseProvider? provider, PostgresServer postgres)
    : IAsyncLifetime
{
    private ServiceProvider? _fakes;

    protected static CancellationToken Token => TestContext.Current.CancellationToken;

    protected TestDatabase Db { get; private set; } = null!;

    public virtual async ValueTask InitializeAsync()
    {
        if (provider is { } kind)
        {
            Db = await TestDatabase.CreateAsync(kind, postgres);
            return;
        }

        var fakes = new ServiceCollection()
            .AddSingleton(TimeProvider.System)
            .AddSingleton<FaultPlan>()
            .AddSingleton<ICatalog, MemoryCatalog>()
            .AddSingleton<IArtifactReferences, MemoryArtifactReferences>()
            .AddSingleton<ITrainingMetricsStore, MemoryMetricsStore>()
            .AddSingleton<IFeedbackStore, MemoryFeedbackStore>()
            .AddSingleton<IQualityStore, MemoryQualityStore>()
            .AddSingleton<IAuditLog, MemoryAuditLog>()
            .AddSingleton<IClusterKeys, MemoryClusterKeys>();
        AddModule(fakes);
        _fakes = fakes.BuildServiceProvider();
    }

    public async ValueTask DisposeAsync()
    {
        await (_fakes?.DisposeAsync() ?? Db.DisposeAsync());
        GC.SuppressFinalize(this);
    }

    /// <summary>The database's or the fake's implementation of a port.</summary>
    protected T Get<T>()
        where T : notnull => _fakes is null ? Db.Get<T>() : _fakes.GetRequiredService<T>();

    /// <summary>The tests of a module compile this file too, and add its fakes.</summary>
    static partial void AddModule(IServiceCollection services);
}
