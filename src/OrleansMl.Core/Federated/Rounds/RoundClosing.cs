namespace OrleansMl.Core.Federated.Rounds;

/// <summary>When a round takes no more updates: one rule, whether devices or slots of the cluster take part.</summary>
public static class RoundClosing
{
    /// <summary>Judges it.</summary>
    /// <param name="accepted">Updates that count.</param>
    /// <param name="size">Updates with which it ends.</param>
    /// <param name="quorum">Updates with which it succeeds.</param>
    /// <param name="isLate">Whether its deadline is over.</param>
    public static RoundVerdict Judge(int accepted, int size, int quorum, bool isLate) =>
        accepted >= size ? RoundVerdict.Full
        : !isLate ? RoundVerdict.Open
        : accepted >= quorum ? RoundVerdict.Late
        : RoundVerdict.Short;
}
