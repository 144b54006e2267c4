using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>Counts the devices that <c>cohort.sit_out_rounds</c> keeps out of a round.</summary>
public static class SitOuts
{
    /// <summary>Returns how many devices each round adds to them. A masked round also sums its extra devices.</summary>
    public static long PerRound(FederatedSpec spec) =>
        spec.Secure is null
            ? spec.Cohort.Size
            : (long)Math.Ceiling(spec.Cohort.Size * spec.Cohort.Overprovision);
}
