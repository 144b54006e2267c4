using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>
/// The settings of a subscription, which scores each event of a topic with a model and publishes the predictions to another topic.
/// Each prediction is published exactly once.
/// </summary>
public sealed record SubscriptionSpec
{
    /// <summary>The model's name.</summary>
    public required string Model { get; init; }

    /// <summary>
    /// The model version that scores the events: a version number, an alias or <c>latest</c>. Leave it empty to let the model's traffic
    /// policy choose, as for online requests. Without a traffic policy, the default is the <c>champion</c>. A model without a champion
    /// uses its latest version.
    /// </summary>
    public string Version { get; init; } = "";

    /// <summary>
    /// The topic that receives the predictions. The output topic must already exist and must differ from the input topic.
    /// </summary>
    public required string Output { get; init; }

    /// <summary>How an event's payload becomes the model's input.</summary>
    public EventMapping Input { get; init; } = new();

    /// <summary>The maximum number of events per model call, 1 to 1,000. Default 32.</summary>
    [Range(1, 1_000)]
    public int BatchSize { get; init; } = 32;

    /// <summary>
    /// Where a new subscription starts reading the topic: <c>earliest</c>, <c>latest</c>, a time (ISO 8601) or one position per
    /// partition. An existing subscription keeps its current position. Default <c>earliest</c>.
    /// </summary>
    public string Start { get; init; } = "earliest";

    /// <summary>The number of failed attempts after which <see cref="OnExhausted"/> applies, 1 to 1,000. An event that is invalid for the model is not retried. Default 5.</summary>
    public int MaxTries { get; init; } = 5;

    /// <summary>
    /// What the subscription does with an event that still fails after the last allowed attempt. Default
    /// <see cref="ExhaustedPolicy.DeadLetter"/>.
    /// </summary>
    public ExhaustedPolicy OnExhausted { get; init; } = ExhaustedPolicy.DeadLetter;
}
