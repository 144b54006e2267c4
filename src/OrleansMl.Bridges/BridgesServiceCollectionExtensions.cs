using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansMl.Bridges.Events;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;

namespace OrleansMl.Bridges;

public static class BridgesServiceCollectionExtensions
{
    /// <summary>Adds the configured bridges, if any. They need the event publisher, the consumer groups and the silo's event consumers.</summary>
    /// <exception cref="InvalidInputException">An option is invalid; the message names each key.</exception>
    public static IServiceCollection AddOrleansMlBridges(
        this IServiceCollection services,
        NatsOptions nats,
        KafkaOptions kafka
    )
    {
        ArgumentNullException.ThrowIfNull(nats);
        ArgumentNullException.ThrowIfNull(kafka);
        List<string> errors = [.. nats.Validate(), .. kafka.Validate()];
        if (errors.Count > 0)
            throw new InvalidInputException(string.Join(Environment.NewLine, errors));

        List<GroupId> outgoing = [.. AddNats(services, nats), .. AddKafka(services, kafka)];
        if (
            outgoing.CountBy(group => group).FirstOrDefault(group => group.Value > 1) is
            { Value: > 1, Key: var shared }
        )
            throw new InvalidInputException(
                $"{KafkaOptions.Section}:{nameof(kafka.Outgoing)}:{shared.Name}: a NATS bridge of topic '{shared.Topic}' has the same name. Rename one of them."
            );

        if (outgoing.Count + nats.Incoming.Count + kafka.Incoming.Count > 0)
            services.AddHostedService(provider =>
                ActivatorUtilities.CreateInstance<BridgeService>(provider, outgoing)
            );
        return services;
    }

    private static IEnumerable<GroupId> AddNats(IServiceCollection services, NatsOptions options)
    {
        if (options.Incoming.Count + options.Outgoing.Count == 0)
            return [];

        Integration.Nats.Require();
        services.AddSingleton(options);
        services.AddSingleton<NatsLink>();
        services.AddSingleton<IEventHandler, NatsForwarder>();
        foreach (var (name, route) in options.Incoming)
            AddReceiver<NatsReceiver>(services, NatsRoute.ParseIncoming(name, route)!);
        return options.Outgoing.Select(pair => new GroupId(
            NatsRoute.ParseOutgoing(pair.Key, pair.Value)!.Topic,
            pair.Key
        ));
    }

    private static IEnumerable<GroupId> AddKafka(IServiceCollection services, KafkaOptions options)
    {
        if (options.Incoming.Count + options.Outgoing.Count == 0)
            return [];

        Integration.Kafka.Require();
        services.AddSingleton(options);
        services.AddSingleton<KafkaLink>();
        services.AddSingleton<KafkaSentEvents>();
        services.AddSingleton<IEventHandler, KafkaForwarder>();
        foreach (var (name, route) in options.Incoming)
            AddReceiver<KafkaReceiver>(services, KafkaRoute.ParseIncoming(name, route)!);
        return options.Outgoing.Select(pair => new GroupId(
            KafkaRoute.ParseOutgoing(pair.Key, pair.Value)!.Topic,
            pair.Key
        ));
    }

    private static void AddReceiver<T>(IServiceCollection services, object route)
        where T : IBridgeReceiver
    {
        // A restarted process is a new member, so that it cannot use its predecessor's leases.
        var member = $"{Environment.MachineName}/{Guid.NewGuid():N}";
        services.AddSingleton<IBridgeReceiver>(provider =>
            ActivatorUtilities.CreateInstance<T>(
                provider,
                route,
                member,
                provider.GetRequiredService<ILogger<T>>()
            )
        );
    }
}
