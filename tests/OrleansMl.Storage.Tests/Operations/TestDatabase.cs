using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

/// <summary>A fresh database with everything of this project wired to it.</summary>
public sealed partial class TestDatabase : IAsyncDisposable
{
    private readonly string _folder;
    private readonly ServiceProvider _services;

    private TestDatabase(string folder, StorageOptions options)
    {
        _folder = folder;
        Options = options;
        _services = Build();
    }

    public StorageOptions Options { get; }

    public static async Task<TestDatabase> CreateAsync(
        DatabaseProvider provider,
        PostgresServer postgres,
        bool migrate = true
    ) =>
        provider == DatabaseProvider.Sqlite ? await OpenAsync(provider, null, migrate)
        : !migrate ? await OpenAsync(provider, await postgres.CreateDatabaseAsync(), migrate)
        : await OpenAsync(
            provider,
            await postgres.CreateMigratedAsync(async connection =>
            {
                await using var first = await OpenAsync(provider, connection);
            }),
            migrate: false
        );

    /// <summary>Opens an existing database, or a new SQLite file if the connection string is null.</summary>
    public static async Task<TestDatabase> OpenAsync(
        DatabaseProvider provider,
        string? connectionString,
        bool migrate = true
    )
    {
        var folder = Directory.CreateTempSubdirectory("oml-storage-").FullName;
        var options = new StorageOptions();
        options.Artifacts.Path = Path.Combine(folder, "artifacts");
        options.Artifacts.CachePath = Path.Combine(folder, "cache");
        options.Database.Provider = provider;
        options.Database.ConnectionString = connectionString
            ?? $"Data Source={Path.Combine(folder, "oml.db")}";
        var database = new TestDatabase(folder, options);
        if (migrate)
            await database
                .Get<IDatabaseMigrator>()
                .MigrateAsync(TestContext.Current.CancellationToken);
        return database;
    }

    public T Get<T>()
        where T : notnull => _services.GetRequiredService<T>();

    /// <summary>Another process's view of the same database: its own container and connections.</summary>
    public ServiceProvider Build()
    {
        var services = new ServiceCollection().AddLogging().AddOrleansMlStorage(Options);
        AddModule(services);
        return services.BuildServiceProvider();
    }

    /// <summary>Builds services whose sessions carry the tag of a silo.</summary>
    public ServiceProvider BuildSilo(int generation, TimeProvider? time = null) =>
        new ServiceCollection()
            .AddSingleton(time ?? TimeProvider.System)
            .AddLogging()
            .AddSingleton<ILocalSiloDetails>(
                new SiloDetails(SiloAddress.New(IPAddress.Loopback, 11_111, generation))
            )
            .AddOrleansMlStorage(Options)
            .BuildServiceProvider();

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>The tests of a module compile this file too, and add its stores.</summary>
    static partial void AddModule(IServiceCollection services);

    private sealed record SiloDetails(SiloAddress SiloAddress) : ILocalSiloDetails
    {
        public string Name => "silo";

        public string ClusterId => "test";

        public string DnsHostName => "localhost";

        public SiloAddress GatewayAddress => SiloAddress;
    }
}
