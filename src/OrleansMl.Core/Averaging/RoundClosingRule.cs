namespace OrleansMl.Core.Averaging;

/// <summary>Decides when a round stops accepting updates. The same rule applies to devices and cluster slots.</summary>
public static class RoundClosingRule
{
    /// <param name="accepted">The number of accepted updates.</param>
    /// <param name="size">The number of updates that completes the round.</param>
    /// <param name="quorum">The minimum number of updates for success.</param>
    /// <param name="isLate">Whether the deadline has passed.</param>
    public static RoundVerdict Evaluate(int accepted, int size, int quorum, bool isLate) =>
        accepted >= size ? RoundVerdict.Full
        : !isLate ? RoundVerdict.Open
        : accepted >= quorum ? RoundVerdict.Late
        : RoundVerdict.Short;
}
