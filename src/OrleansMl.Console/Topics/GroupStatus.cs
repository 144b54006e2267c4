using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Console.Topics;

/// <summary>The health of a consumer group.</summary>
/// <param name="MaxBacklog">The lag at which its topic rejects new events.</param>
/// <param name="Delay">The age of its oldest unconsumed event; null if there is none, or it was not read.</param>
public sealed record GroupStatus(ConsumerGroupSnapshot Group, long MaxBacklog, TimeSpan? Delay)
{
    // A busy group always has some lag, so the count alone says little.
    private static readonly TimeSpan ToleratedDelay = TimeSpan.FromMinutes(5);

    /// <summary>The address of the group's page.</summary>
    public string Href => $"topics/{Group.Topic}/groups/{Uri.EscapeDataString(Group.Group)}";

    /// <summary>The error of an event that the group is still trying to process.</summary>
    public string? Error =>
        Group
            .Partitions.Select(partition => partition.LastError)
            .FirstOrDefault(error => error is not null);

    /// <summary>The state in a word or two, its color, and the rest of a sentence about the group if it needs attention.</summary>
    public (string Text, string Kind, string? Problem) State =>
        this switch
        {
            _ when Group.Lag >= MaxBacklog => (
                "backlog full",
                "bad",
                $"is {Events} behind, so the topic rejects new events"
            ),
            { Group.Paused: true, Error: not null } => (
                "paused on error",
                "bad",
                $"is paused at an event that failed, with {Events} waiting"
            ),
            { Group: { Paused: true, Lag: > 0 } } => (
                "paused",
                "warn",
                $"is paused, with {Events} waiting"
            ),
            { Group.Paused: true } => ("paused", "warn", null),
            { Error: not null } => ("failing", "bad", $"is failing, with {Events} waiting"),
            _ when Delay > ToleratedDelay => (
                "lagging",
                "warn",
                $"is {Events} behind; the oldest has waited {DisplayFormat.Seconds(Delay.Value.TotalSeconds)}"
            ),
            { Group.Dead: > 0 } => (
                "dead letters",
                "warn",
                $"has {Counted(Group.Dead, "dead letter")}"
            ),
            { Group.Warning: not null } => (
                "earlier version",
                "warn",
                "uses an earlier model version"
            ),
            { Group.Lag: > 0 } => ("behind", "busy", null),
            _ => ("up to date", "good", null),
        };

    /// <summary>Higher for a state that is more urgent.</summary>
    public int Severity => Array.IndexOf(["good", "busy", "warn", "bad"], State.Kind);

    private string Events => Counted(Group.Lag, "event");

    private static string Counted(long count, string noun) =>
        $"{DisplayFormat.Count(count)} {noun}{(count == 1 ? "" : "s")}";
}
