using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Core.Monitoring;

/// <summary>The changes to a version's alerts after a window closes.</summary>
/// <param name="Standing">All active alerts, with their latest values.</param>
/// <param name="Raised">The newly raised alerts.</param>
/// <param name="Cleared">The alerts that are no longer active.</param>
/// <param name="Streaks">Consecutive threshold violations, by rule and feature.</param>
public sealed record AlertChanges(
    IReadOnlyList<AlertSnapshot> Standing,
    IReadOnlyList<AlertSnapshot> Raised,
    IReadOnlyList<AlertSnapshot> Cleared,
    IReadOnlyDictionary<string, int> Streaks
);
