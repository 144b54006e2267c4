using OrleansMl.Contracts.Serving.Schedules;

namespace OrleansMl.Grains.Schedules;

/// <summary>The firing state that schedules and flows share.</summary>
/// <param name="Cursor">All schedule times up to this one have been processed.</param>
/// <param name="Starting">The firing whose job is being submitted. Persisted first, so that the submission survives a silo failure.</param>
/// <param name="Waiting">The firing that is waiting for <paramref name="Job"/> to end.</param>
/// <param name="Job">The newest job.</param>
/// <param name="Firings">Newest first.</param>
internal sealed record FiringState(
    DateTimeOffset Cursor,
    ScheduleFiring? Starting,
    ScheduleFiring? Waiting,
    string? Job,
    IReadOnlyList<ScheduleFiring> Firings
);
