using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Rounds.Robust;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>Chooses the quorum of a job that names none.</summary>
public static class Quorums
{
    /// <summary>The default cohort's quorum. A smaller sum hides its devices too poorly, so only an operator may choose one.</summary>
    public const int MinReduced = 8;

    /// <summary>Returns four fifths of the cohort size, rounded up, and at least 2 if the size allows.</summary>
    public static int Usual(int size) => Math.Max(Math.Min(2, size), (int)((4L * size + 4) / 5));

    /// <summary>Whether a job's rounds may shrink with its fleet. Privacy noise and robust rules rely on the number of updates.</summary>
    public static bool MayShrink(FederatedSpec spec) =>
        spec
            is {
                HasDefaultQuorum: true,
                Privacy: null,
                Cohort.Selection: not CohortSelection.Poisson
            }
        && RobustRules.Create(spec.Aggregation) is null;

    /// <summary>Returns the cohort for a fleet of which only <paramref name="left"/> devices are not silent.</summary>
    /// <param name="enrolled">The devices including the silent ones. A job that never had its quorum waits for devices to enrol.</param>
    public static CohortSpec Shrink(CohortSpec cohort, long left, long enrolled) =>
        left >= MinReduced && left < Math.Min(cohort.Size, enrolled) && enrolled >= cohort.Quorum
            ? cohort with
            {
                Size = (int)left,
                Quorum = Math.Max(MinReduced, Usual((int)left)),
            }
            : cohort;
}
