using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Cli.Events;

internal static class GroupText
{
    public static void Table(CliSession session, IReadOnlyList<ConsumerGroupSnapshot> groups) =>
        session.Table(
            groups,
            ("group", g => g.Group),
            ("kind", g => g.Learner is null ? $"{g.Kind}".ToLowerInvariant() : "learner"),
            ("state", g => g.Paused ? "paused" : "active"),
            ("lag", g => TextFormat.Count(g.Lag)),
            ("dead letters", g => TextFormat.Count(g.Dead)),
            ("position", g => g.Position),
            ("model", g => g.Subscription?.Model ?? g.Learner?.Model ?? "")
        );

    public static void Show(CliSession session, ConsumerGroupSnapshot group)
    {
        Table(session, [group]);
        if (group.Reason.Length > 0)
            session.Line($"paused: {group.Reason}");
        if (group.Warning is { } warning)
            session.Line($"warning: {warning}");
        session.Table(
            group.Partitions,
            ("partition", p => $"{p.Partition}"),
            ("position", p => $"{p.Position}"),
            ("lag", p => $"{p.Lag}"),
            ("owner", p => p.Owner ?? ""),
            ("attempts", p => $"{p.Tries}"),
            ("last error", p => p.LastError ?? "")
        );
    }
}
