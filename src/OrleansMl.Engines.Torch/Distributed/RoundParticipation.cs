using OrleansMl.Core.Operations;

namespace OrleansMl.Engines.Torch.Distributed;

/// <summary>The synchronization rounds of a distributed run that its workers missed. Checkpoints store it, so it covers all attempts.</summary>
/// <param name="Rounds">The number of completed rounds.</param>
/// <param name="LostSteps">The steps of the updates that did not arrive in time.</param>
/// <param name="Missed">The number of missed rounds by the worker's place, which is 0 for the leader.</param>
internal sealed record RoundParticipation(
    int Rounds,
    long LostSteps,
    IReadOnlyDictionary<int, int> Missed
)
{
    /// <summary>The state before the first round.</summary>
    public static RoundParticipation None { get; } = new(0, 0, new Dictionary<int, int>());

    /// <summary>Returns the state after one more round.</summary>
    /// <param name="absent">The places of the workers whose updates were not in the round.</param>
    /// <param name="steps">The round's steps per worker.</param>
    public RoundParticipation Add(IReadOnlyList<int> absent, long steps)
    {
        var missed = new Dictionary<int, int>(Missed);
        foreach (var place in absent)
            missed[place] = missed.GetValueOrDefault(place) + 1;
        return new(Rounds + 1, LostSteps + (absent.Count * steps), missed);
    }

    /// <summary>Returns the run's note, or null if no worker missed a round.</summary>
    public string? Describe()
    {
        if (Missed.Count == 0)
            return null;

        var workers = Missed
            .OrderBy(worker => worker.Key)
            .Select(worker => $"worker {worker.Key + 1} missed {worker.Value:N0}");
        return $"Some workers missed synchronization rounds, because their slots were lost or too slow. Out of {Plurals.Count(Rounds, "round")}, {string.Join(", ", workers)}. Each worker trains on its own share of the rows, so the model learned less from the rows of an absent worker. The step count includes {Plurals.Count(LostSteps, "lost step")}. To use all rows equally, train again.";
    }
}
