using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A subscription: a model scores each event of a topic and publishes the predictions to another topic. Each event takes effect exactly once.</summary>
public sealed record SubscriptionSpec
{
    /// <summary>The model's name.</summary>
    public required string Model { get; init; }

    /// <summary>A version number, an alias or <c>latest</c>. If empty, the model's traffic policy chooses the version, as for online requests. Without a policy, <c>champion</c> is used, or the latest version if there is no champion.</summary>
    public string Version { get; init; } = "";

    /// <summary>The topic that receives the predictions. It must exist and differ from the consumed topic.</summary>
    public required string Output { get; init; }

    /// <summary>How an event's payload becomes the model's input.</summary>
    public EventMapping Input { get; init; } = new();

    /// <summary>The maximum number of events per model call, 1 to 1,000. Default 32.</summary>
    [Range(1, 1_000)]
    public int BatchSize { get; init; } = 32;

    /// <summary>
    /// The start position of a new subscription: <c>earliest</c>, <c>latest</c>, a time (ISO 8601) or positions. An existing subscription keeps
    /// its position. Default <c>earliest</c>.
    /// </summary>
    public string Start { get; init; } = "earliest";

    /// <summary>The number of failed attempts after which <see cref="OnExhausted"/> applies, 1 to 1,000. An event that is invalid for the model is not retried. Default 5.</summary>
    public int MaxTries { get; init; } = 5;

    /// <summary>How an event that has exhausted its attempts is handled. Default <see cref="ExhaustedPolicy.DeadLetter"/>.</summary>
    public ExhaustedPolicy OnExhausted { get; init; } = ExhaustedPolicy.DeadLetter;
}
