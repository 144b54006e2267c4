using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansMl.Client.Grains;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Applications;

/// <summary>Releases up to 0.7.0 stored a sync without the sources of its rows.</summary>
public sealed class UnrecordedSyncTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Rows_that_were_synced_without_sources_are_matched_once_and_never_duplicated()
    {
        using var lake = new Lake();
        var builder = new InProcessTestClusterBuilder(1).AddOrleansMl();
        builder.ConfigureSilo(
            (_, silo) =>
            {
                silo.Services.AddSingleton<IConnections>(lake).AddSingleton<IBuckets>(lake);
                var bucket = silo.Services.Single(service =>
                    service.ImplementationType?.Name == "BucketConnector"
                );
                silo.Services.Remove(bucket);
                silo.Services.AddSingleton<IConnector>(services => new Connector(
                    (IConnector)
                        ActivatorUtilities.CreateInstance(services, bucket.ImplementationType!),
                    lake
                ));
            }
        );
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var grains = cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>();

        lake.Put("a", 0..10);
        lake.Put("b", 10..20);
        await SyncAsync();
        await grains
            .GetGrain<IDatasetImportGrain>("orders")
            .ImportRowsAsync([new { id = 99, amount = 99 }], new() { Append = true }, Cancel);
        lake.Put("c", 20..25);
        Assert.All((await SyncAsync()).Manifest.Shards, shard => Assert.Null(shard.Runs));

        lake.Objects.Clear();
        lake.Put("merged", 5..22);
        lake.Put("c", 20..25);
        lake.RecordsSources = true;
        var matched = await SyncAsync();
        Assert.Equal([(1, 15), (2, 1), (3, 5), (4, 2)], CountByVersion(matched));

        lake.Downloads.Clear();
        lake.Put("c", 22..25);
        Assert.Equal(21, (await SyncAsync()).Manifest.Rows);
        Assert.Equal(["orders/c.csv"], lake.Downloads);

        Task<DatasetSyncResult> SyncAsync() =>
            grains
                .GetGrain<IDatasetSourceGrain>("orders")
                .SyncAsync(
                    new()
                    {
                        Source = new() { Connection = "lake", Prefix = "orders" },
                    },
                    Cancel
                );
    }

    private static IEnumerable<(int, long)> CountByVersion(DatasetSyncResult sync) =>
        sync
            .Manifest.Shards.GetRuns()
            .GroupBy(run => run.SinceVersion, (version, runs) => (version, runs.Sum(r => r.Rows)));

    private sealed class Connector(IConnector inner, Lake lake) : IConnector
    {
        public bool Supports(ConnectionType type) => inner.Supports(type);

        public Task TestAsync(ResolvedConnection connection, CancellationToken cancellationToken) =>
            inner.TestAsync(connection, cancellationToken);

        // The connector records no sources for an append.
        public Task<ISourceContent> OpenAsync(
            SourceRequest request,
            CancellationToken cancellationToken
        ) =>
            inner.OpenAsync(
                request with
                {
                    Options = request.Options with { Append = !lake.RecordsSources },
                },
                cancellationToken
            );
    }

    private sealed class Lake : IConnections, IBuckets, IBucket
    {
        public bool RecordsSources { get; set; }

        public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

        public ConcurrentQueue<string> Downloads { get; } = new();

        public void Put(string name, Range ids) =>
            Objects[$"orders/{name}.csv"] = Encoding.UTF8.GetBytes(
                "id,amount\n"
                    + string.Concat(
                        Enumerable
                            .Range(ids.Start.Value, ids.End.Value - ids.Start.Value)
                            .Select(id => $"{id},{id % 7}\n")
                    )
            );

        public IReadOnlyList<ConnectionSummary> List() => [];

        public ConnectionSummary Require(string user, string name, bool forWriting = false) =>
            throw new NotSupportedException();

        public Task<ResolvedConnection> ResolveAsync(
            string user,
            string name,
            bool forWriting,
            CancellationToken cancellationToken
        ) =>
            Task.FromResult(new ResolvedConnection(name, new() { Type = ConnectionType.S3 }, null));

        public IBucket Open(ResolvedConnection connection) => this;

        public async Task<BucketObject?> FindAsync(
            string key,
            CancellationToken cancellationToken
        ) =>
            await ListAsync(key, cancellationToken)
                .FirstOrDefaultAsync(file => file.Key == key, cancellationToken);

        public IAsyncEnumerable<BucketObject> ListAsync(
            string prefix,
            CancellationToken cancellationToken
        ) =>
            Objects
                .Where(file => file.Key.StartsWith(prefix, StringComparison.Ordinal))
                .Select(file => new BucketObject(
                    file.Key,
                    file.Value.Length,
                    ArtifactId.Of(file.Value).Hex
                ))
                .ToAsyncEnumerable();

        public async Task DownloadAsync(
            BucketObject listed,
            Stream target,
            CancellationToken cancellationToken
        )
        {
            Downloads.Enqueue(listed.Key);
            await target.WriteAsync(Objects[listed.Key], cancellationToken);
        }

        public Task UploadAsync(
            string key,
            IAsyncEnumerable<ReadOnlyMemory<byte>> content,
            CancellationToken cancellationToken
        ) => throw new NotSupportedException();

        public void Dispose() { }
    }
}
