using OrleansMl.Contracts;

namespace OrleansMl.Bridges.Events;

/// <summary>A named bridge between one of the cluster's topics and a Kafka topic.</summary>
internal sealed record KafkaRoute(string Name, string Topic, string KafkaTopic)
{
    private const int MaxKafkaNameLength = 249;

    public static KafkaRoute? ParseIncoming(string name, string route) =>
        Split(route) is [var kafkaTopic, var topic] ? Create(name, topic, kafkaTopic) : null;

    public static KafkaRoute? ParseOutgoing(string name, string route) =>
        Split(route) is [var topic, var kafkaTopic] ? Create(name, topic, kafkaTopic) : null;

    private static string[] Split(string route) =>
        route.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static KafkaRoute? Create(string name, string topic, string kafkaTopic) =>
        ResourceName.IsValid(name)
        && ResourceName.IsValid(topic)
        && kafkaTopic.Length <= MaxKafkaNameLength
        && kafkaTopic.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-')
            ? new(name, topic, kafkaTopic)
            : null;
}
