using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Rounds.Screening;

/// <summary>
/// Scores a device from 1 down to 0 as 1 / (1 + r), where r counts updates rejected for their content and decays by one per 30 days. This
/// single number suffices: reaching a job's rejection limit within 30 days always bars a device, while one rejection per 30 days never does.
/// </summary>
public static class Reputation
{
    /// <summary>The number of days in which one rejection decays.</summary>
    public const int Memory = 30;

    /// <summary>The tolerance for rounding errors from 32-bit storage.</summary>
    private const double Slack = 0.001;

    /// <summary>
    /// Checks whether a rejection lowers reputation. Only content problems do, not timing or transport. Nor does a second update for the same
    /// task, since a restarted app retrains.
    /// </summary>
    /// <param name="rejection">One of <see cref="UpdateRefusals"/>.</param>
    public static bool Counts(string rejection) =>
        rejection
            is UpdateRefusals.Format
                or UpdateRefusals.Shape
                or UpdateRefusals.NotFinite
                or UpdateRefusals.OutOfRange
                or UpdateRefusals.Norm
                or UpdateRefusals.Cosine
                or UpdateRefusals.Loss
                or UpdateRefusals.Facts;

    /// <summary>Computes the reputation after a round.</summary>
    /// <param name="reputation">The previous reputation, in (0, 1].</param>
    /// <param name="days">Days since it was stored, at least 0.</param>
    /// <param name="rejections">Rejections for content in this round.</param>
    public static double After(double reputation, int days, int rejections)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(days);
        ArgumentOutOfRangeException.ThrowIfNegative(rejections);
        return 1 / (1 + Math.Max(0, Rejections(reputation) - ((double)days / Memory)) + rejections);
    }

    /// <summary>Whether a device is to be quarantined.</summary>
    /// <param name="reputation">A result of <see cref="After"/>.</param>
    /// <param name="quarantineAfter">The number of rejections within 30 days that bars a device. 0 disables quarantine.</param>
    public static bool IsBarred(double reputation, int quarantineAfter) =>
        quarantineAfter > 0 && Rejections(reputation) > quarantineAfter - 1 + Slack;

    private static double Rejections(double reputation)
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
