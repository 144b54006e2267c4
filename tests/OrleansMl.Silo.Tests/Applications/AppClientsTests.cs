using Azure.Core;
using Azure.Storage.Blobs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Orleans.Hosting;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Connections;
using OrleansMl.Hosting;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Silo.Tests.Applications;

/// <summary>The application registers its clients as Aspire's integrations do. No test opens a connection.</summary>
public sealed class AppClientsTests : IDisposable
{
    private static readonly ResolvedConnection Borrower = new(
        "borrower",
        new()
        {
            Type = Contracts.Connections.ConnectionType.SqlServer,
            Entra = new() { Credential = EntraCredential.Silo },
        },
        secret: null
    );

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("oml-app-");
    private readonly HashSet<Type> _taken = [];

    [Fact]
    public async Task The_apps_clients_are_not_taken_unless_it_passes_them()
    {
        await using var services = Build(_ => { });

        services.GetRequiredService<IArtifactStore>();
        await Assert.ThrowsAsync<AccessTokenException>(() => GetTokenAsync(services));

        Assert.Empty(_taken);
    }

    [Fact]
    public async Task Passed_clients_replace_the_settings()
    {
        await using var services = Build(ml =>
        {
            ml.UsePostgreSql(app => app.GetRequiredService<NpgsqlDataSource>());
            ml.UseBlobStorage(app => app.GetRequiredService<BlobServiceClient>(), "ml");
            ml.UseEntraCredential(app => app.GetRequiredService<TokenCredential>());
        });

        services.GetRequiredService<IArtifactStore>();
        var database = services.GetRequiredService<IOrleansDatabase>().DataSource;

        var settings = new NpgsqlConnectionStringBuilder(database.ConnectionString);
        Assert.Equal(("shop", "\"orleansml\""), (settings.Database, settings.SearchPath));
        Assert.Equal("https://database.windows.net/.default", await GetTokenAsync(services));
        Assert.Contains(typeof(BlobServiceClient), _taken);
    }

    public void Dispose() => _data.Delete(recursive: true);

    private static Task<string> GetTokenAsync(IServiceProvider services) =>
        services
            .GetRequiredService<IDatabaseTokens>()
            .GetAsync(Borrower, TestContext.Current.CancellationToken);

    private ServiceProvider Build(Action<OrleansMlOptions> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration["OrleansMl:DataDirectory"] = _data.FullName;
        var credential = DelegatedTokenCredential.Create(
            (request, _) => new(request.Scopes[0], DateTimeOffset.MaxValue)
        );
        Register(() => credential);
        Register(() => NpgsqlDataSource.Create("Host=127.0.0.1;Database=shop"));
        Register(() => new BlobServiceClient(new Uri("https://127.0.0.1/account")));
        builder.UseOrleans(silo => silo.UseLocalhostClustering().AddOrleansMl(configure));
        return builder.Services.BuildServiceProvider();

        void Register<T>(Func<T> create)
            where T : class =>
            builder.Services.AddSingleton(_ =>
            {
                _taken.Add(typeof(T));
                return create();
            });
    }
}
