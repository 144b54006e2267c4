using OrleansMl.Contracts.Federated;

namespace OrleansMl.Core.Federated.Rounds.Screening;

/// <summary>
/// A device's standing, 1 to 0: 1 / (1 + r), where r counts the refusals of its updates for their content and falls by one in 30
/// days. One number says enough: as many refusals within 30 days as a job allows always bar a device, and one that is refused once
/// in 30 days never is.
/// </summary>
public static class Reputation
{
    /// <summary>Days in which one refusal is forgotten.</summary>
    public const int Memory = 30;

    /// <summary>Kept in 32 bits, the count may be off by less than this.</summary>
    private const double Slack = 0.001;

    /// <summary>
    /// Whether a refusal speaks against the device: it is for what the update holds, not for when it came, or how it got here. A second
    /// update for the same task doesn't either: an app that was restarted trains anew.
    /// </summary>
    /// <param name="refusal">One of <see cref="UpdateRefusals"/>.</param>
    public static bool Counts(string refusal) =>
        refusal
            is UpdateRefusals.Format
                or UpdateRefusals.Shape
                or UpdateRefusals.NotFinite
                or UpdateRefusals.OutOfRange
                or UpdateRefusals.Norm
                or UpdateRefusals.Cosine
                or UpdateRefusals.Loss
                or UpdateRefusals.Facts;

    /// <summary>The reputation after a round.</summary>
    /// <param name="reputation">Before it, over 0 to 1.</param>
    /// <param name="days">Since that was written, at least 0.</param>
    /// <param name="refusals">For content, in this round.</param>
    public static double After(double reputation, int days, int refusals)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(days);
        ArgumentOutOfRangeException.ThrowIfNegative(refusals);
        return 1 / (1 + Math.Max(0, Refusals(reputation) - ((double)days / Memory)) + refusals);
    }

    /// <summary>Whether a device is to be quarantined.</summary>
    /// <param name="reputation">As <see cref="After"/> gives it.</param>
    /// <param name="quarantineAfter">Refusals within 30 days that bar a device; 0: none do.</param>
    public static bool IsBarred(double reputation, int quarantineAfter) =>
        quarantineAfter > 0 && Refusals(reputation) > quarantineAfter - 1 + Slack;

    private static double Refusals(double reputation)
    {
        if (!(reputation > 0 && reputation <= 1))
            throw new ArgumentOutOfRangeException(
                nameof(reputation),
                reputation,
                "A reputation must be above 0 and at most 1."
            );
        return (1 / reputation) - 1;
    }
}
