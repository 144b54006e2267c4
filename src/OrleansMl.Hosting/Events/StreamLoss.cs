namespace OrleansMl.Hosting.Events;

/// <summary>A way in which items of an Orleans stream fail to reach their topic.</summary>
/// <param name="Cause">The metric's label.</param>
/// <param name="Advice">What happened, and the setting that prevents it.</param>
internal sealed record StreamLoss(string Cause, string Advice)
{
    public static StreamLoss Undelivered { get; } =
        new(
            "undelivered",
            "Orleans gave up on a delivery. Raise StreamPullingAgentOptions.MaxEventDeliveryTime."
        );

    public static StreamLoss Evicted { get; } =
        new(
            "evicted",
            "The stream waited longer than its provider caches items, so the oldest may be gone. Raise StreamCacheEvictionOptions.DataMaxAgeInCache."
        );

    public static StreamLoss Inactive { get; } =
        new(
            "inactive",
            "The stream waited so long that Orleans may have dropped its position, and so the waiting items. Raise StreamPullingAgentOptions.StreamInactivityPeriod."
        );

    public static StreamLoss Interrupted { get; } =
        new(
            "interrupted",
            "The stream left its silo while items were waiting. Only a durable provider delivers them again."
        );

    public static StreamLoss Rejected(Exception error) =>
        new("rejected", $"An invalid item was skipped: {error.Message}");
}
