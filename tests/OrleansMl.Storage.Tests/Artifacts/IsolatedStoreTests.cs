using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Artifacts.Splitting;
using OrleansMl.Storage.Operations;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Storage.Tests.Artifacts;

/// <summary>Silos that keep artifacts in local folders and have no secret to fetch them from each other.</summary>
public sealed class IsolatedStoreTests : IDisposable
{
    private const string Option = "Storage:Artifacts:Peers:Secret";
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-isolated-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(DatabaseProvider.PostgreSql, "", true)]
    [InlineData(DatabaseProvider.PostgreSql, "a secret of the cluster", false)]
    [InlineData(DatabaseProvider.Sqlite, "", false)]
    public async Task The_missing_secret_is_reported_only_if_other_silos_can_join(
        DatabaseProvider database,
        string secret,
        bool isReported
    )
    {
        // The database is never opened.
        var options = new StorageOptions();
        options.Database.Provider = database;
        options.Database.ConnectionString =
            database == DatabaseProvider.Sqlite
                ? $"Data Source={Path.Combine(_folder, "oml.db")}"
                : $"Host={_folder};Database=oml";
        options.Artifacts.Path = _folder;
        options.Artifacts.Peers.Secret = secret;
        var services = new ServiceCollection().AddLogging().AddOrleansMlStorage(options);
        await using var provider = services.BuildServiceProvider();
        var store = provider.GetRequiredService<SplitArtifactStore>().Inner;

        var error = await Assert.ThrowsAsync<ArtifactNotFoundException>(() =>
            store.OpenReadAsync(ArtifactId.Of([7]), null, Token)
        );

        Assert.Equal(isReported, error.Message.Contains(Option, StringComparison.Ordinal));
        Assert.Equal(
            isReported,
            services.Any(service => service.ImplementationType == typeof(IsolatedStoreWarning))
        );
    }

    [Fact]
    public async Task A_silo_warns_when_another_silo_joins()
    {
        var time = TimeProvider.System;
        var store = new LocalArtifactStore(_folder, time, NullLogger<LocalArtifactStore>.Instance);
        var peers = new ListedPeers();
        var log = new WarningLog<IsolatedStoreWarning>();
        using var warning = new IsolatedStoreWarning(store, time, log, peers);

        Assert.False(await warning.TryWarnAsync(Token));
        Assert.Empty(log.Messages);

        peers.Addresses.Add(new Uri("http://silo-2.invalid/"));

        Assert.True(await warning.TryWarnAsync(Token));
        Assert.Contains(Option, Assert.Single(log.Messages), StringComparison.Ordinal);
    }

    private sealed class ListedPeers : IArtifactPeers
    {
        public List<Uri> Addresses { get; } = [];

        public Task<IReadOnlyList<Uri>> GetAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<Uri>>(Addresses);
    }
}
