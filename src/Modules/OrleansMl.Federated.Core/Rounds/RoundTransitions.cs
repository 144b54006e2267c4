using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Rounds;

/// <summary>The valid phase transitions of federated jobs and their rounds.</summary>
public static class RoundTransitions
{
    /// <summary>Whether the job has ended.</summary>
    public static bool IsEnded(FederatedJobPhase phase) =>
        phase
            is FederatedJobPhase.Succeeded
                or FederatedJobPhase.Failed
                or FederatedJobPhase.Cancelled;

    /// <summary>Whether the round is over.</summary>
    public static bool IsOver(RoundPhase phase) => phase is RoundPhase.Done or RoundPhase.Failed;

    /// <summary>Whether a job's phase may follow another.</summary>
    public static bool MayFollow(FederatedJobPhase from, FederatedJobPhase to) =>
        (from, to) switch
        {
            (FederatedJobPhase.Preparing, FederatedJobPhase.Running) => true,
            (FederatedJobPhase.Preparing, FederatedJobPhase.Paused) => true,
            (FederatedJobPhase.Running, FederatedJobPhase.Paused) => true,
            // The model is prepared after the statistics round.
            (FederatedJobPhase.Running, FederatedJobPhase.Preparing) => true,
            (FederatedJobPhase.Paused, FederatedJobPhase.Running) => true,
            (FederatedJobPhase.Running, FederatedJobPhase.Succeeded) => true,
            // A job without a model ends once the dataset of its statistics exists.
            (FederatedJobPhase.Preparing, FederatedJobPhase.Succeeded) => true,
            // Resumed from the last weights.
            (
                FederatedJobPhase.Failed
                    or FederatedJobPhase.Cancelled,
                FederatedJobPhase.Preparing
            ) => true,
            (_, FederatedJobPhase.Failed or FederatedJobPhase.Cancelled) => !IsEnded(from),
            _ => false,
        };

    /// <summary>Whether a round's phase may follow another one of the same round.</summary>
    public static bool MayFollow(RoundPhase from, RoundPhase to) =>
        (from, to) switch
        {
            (RoundPhase.Open, RoundPhase.Sealing) => true,
            (RoundPhase.Sealing, RoundPhase.Combining) => true,
            (RoundPhase.Combining, RoundPhase.Registering or RoundPhase.Done) => true,
            (RoundPhase.Registering, RoundPhase.Done) => true,
            // Too few updates, a failure to compute the weights, a rejected version, or job cancellation.
            (_, RoundPhase.Failed) => !IsOver(from),
            _ => false,
        };
}
