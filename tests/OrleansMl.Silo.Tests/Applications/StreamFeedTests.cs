using System.Diagnostics.Metrics;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Streams;
using Orleans.TestingHost;
using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Hosting.Events;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Applications;

/// <summary>Memory streams that feed a topic during an outage, with Orleans' limits shortened.</summary>
/// <remarks>It runs alone, because every silo of a process reports a loss.</remarks>
[CollectionDefinition(nameof(StreamFeedTests), DisableParallelization = true)]
[Collection(nameof(StreamFeedTests))]
public sealed class StreamFeedTests
{
    private const int Invalid = -1;

    private static readonly TimeSpan Short = TimeSpan.FromSeconds(1);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Items_outlast_the_delivery_time_and_every_loss_is_reported()
    {
        var losses = Channel.CreateUnbounded<string>();
        using var listener = Listen(losses.Writer);
        var builder = new InProcessTestClusterBuilder(1).AddOrleansMl();
        builder.ConfigureSilo((_, silo) => AddStreams(silo));
        builder.ConfigureClient(client =>
            client.AddMemoryStreams("kept").AddMemoryStreams("evicting").AddMemoryStreams("idle")
        );
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var health = cluster.Silos[0].ServiceProvider.GetRequiredService<StreamHealth>();

        var kept = await SendDuringOutageAsync("kept", [1, Invalid, 2], [3], [4]);
        Assert.Equal(
            [1, 2, 3, 4],
            await kept.Items.Reader.ReadAllAsync(Cancel).Take(4).ToListAsync(Cancel)
        );
        Assert.Equal("kept rejected", await losses.Reader.ReadAsync(Cancel));

        await SendDuringOutageAsync("evicting", [1], [2], [3], [4]);
        Assert.Equal("evicting evicted", await losses.Reader.ReadAsync(Cancel));
        RequireProblem("DataMaxAgeInCache");

        await SendDuringOutageAsync("idle", [1], [2]);
        Assert.Equal("idle inactive", await losses.Reader.ReadAsync(Cancel));
        RequireProblem("StreamInactivityPeriod");

        void RequireProblem(string text) =>
            Assert.Contains(health.Problems, problem =>
                problem.Contains(text, StringComparison.Ordinal)
            );

        async Task<UnsteadyTopic> SendDuringOutageAsync(string provider, params int[][] batches)
        {
            var topic = new UnsteadyTopic(provider);
            var stream = cluster.Client.GetStreamProvider(provider).GetStream<int>("items", "all");
            await stream.SubscribeAsync(topic.AsObserver(item => $"{item}"));
            foreach (var batch in batches)
            {
                await stream.OnNextBatchAsync(batch);
                await topic.Failures.Reader.ReadAsync(Cancel);
            }

            await topic.Failures.Reader.ReadAsync(Cancel);
            RequireProblem($"waiting for topic '{provider}'");
            topic.Failures.Writer.Complete();
            return topic;
        }
    }

    private static void AddStreams(ISiloBuilder silo) =>
        silo.AddMemoryGrainStorage("PubSubStore")
            .AddMemoryStreams("kept", streams =>
                streams.ConfigurePullingAgent(agent =>
                    agent.Configure(options => options.MaxEventDeliveryTime = Short)
                )
            )
            .AddMemoryStreams("idle", streams =>
                streams.ConfigurePullingAgent(agent =>
                    agent.Configure(options => options.StreamInactivityPeriod = Short)
                )
            )
            .AddMemoryStreams("evicting", streams => streams.ConfigureCacheEviction(cache =>
                    cache.Configure(options =>
                    {
                        options.DataMinTimeInCache = Short;
                        options.DataMaxAgeInCache = Short;
                    })
                ));

    private static MeterListener Listen(ChannelWriter<string> losses)
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Name == "oml.stream.lost")
                    self.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>(
            (_, _, tags, _) => losses.TryWrite($"{tags[0].Value} {tags[1].Value}")
        );
        listener.Start();
        return listener;
    }

    /// <summary>A topic that is unavailable until <see cref="Failures"/> is completed.</summary>
    private sealed class UnsteadyTopic(string name) : ITopic<int>
    {
        public Channel<int> Failures { get; } = Channel.CreateUnbounded<int>();

        public Channel<int> Items { get; } = Channel.CreateUnbounded<int>();

        public string Name => name;

        public Task CreateAsync(
            TopicSpec? settings = null,
            CancellationToken cancellationToken = default
        ) => Task.CompletedTask;

        public async Task PublishAsync(
            int row,
            string? id = null,
            string? key = null,
            CancellationToken cancellationToken = default
        )
        {
            if (Failures.Writer.TryWrite(row))
                throw new OrleansMlException("The database is unavailable.");
            if (row == Invalid)
                throw new OrleansMlException(
                    null,
                    OrleansMlErrorCodes.InvalidInput,
                    "The event is too large."
                );

            await Items.Writer.WriteAsync(row, cancellationToken);
        }
    }
}
