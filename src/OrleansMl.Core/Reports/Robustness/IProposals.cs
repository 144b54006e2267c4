using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>Proposes changes of a row that stay within ε of its original values and within their valid range.</summary>
internal interface IProposals
{
    /// <summary>Changes one row in place. Equal rows and random states get equal changes.</summary>
    /// <param name="target">The rows to change.</param>
    /// <param name="at">The row's position in <paramref name="target"/>.</param>
    /// <param name="row">The position of its original.</param>
    /// <param name="round">The number of earlier proposals. The first one sets every value.</param>
    /// <param name="random">The proposal's random numbers.</param>
    void Apply(ReportRows target, int at, int row, int round, ref SplitMix64 random);
}
