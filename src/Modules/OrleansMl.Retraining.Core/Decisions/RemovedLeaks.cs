using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Leaks;
using OrleansMl.Retraining.Core.Races;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>Decides what a loop forgets when leaked inputs are removed.</summary>
public static class RemovedLeaks
{
    /// <summary>Returns the state once leaks are removed. What the leaky versions have predicted must not count against the loop or its rows.</summary>
    public static RetrainingState Forgive(
        Cycle cycle,
        IReadOnlyList<UnsetInput> removed,
        DateTimeOffset now
    )
    {
        var state = cycle.State;
        List<string> subjects = [.. removed.Select(input => input.Column), ""];
        return state with
        {
            Leaks = state.Leaks! with { RemovedAt = now },
            Race = new Race(cycle).State with
            {
                Since = now,
                AgainstConstant = new(),
                AgainstFirst = new(),
            },
            Screen = new() { Accepted = subjects },
            Accepts =
                state.Accepts
                || (
                    state.Incidents is [.., var last]
                    && state.HeldAlert is not null
                    && last.Subjects.All(subjects.Contains)
                ),
            Collecting = state.Collecting with
            {
                Faulty = [.. state.Collecting.Faulty, new(cycle.Champion.Version.CreatedAt, now)],
            },
        };
    }
}
