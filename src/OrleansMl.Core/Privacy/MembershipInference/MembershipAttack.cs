using OrleansMl.Contracts.Training;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Privacy.MembershipInference;

/// <summary>Measures how well a score tells training rows (members) from other rows. A higher score means "member".</summary>
public sealed class MembershipAttack
{
    private const double Z = 1.959963984540054;

    private readonly double[] _members;
    private readonly double[] _others;

    /// <summary>Takes the scores, which must not be NaN, of at least two rows on each side.</summary>
    public MembershipAttack(IEnumerable<double> members, IEnumerable<double> nonMembers)
    {
        _members = [.. members];
        _others = [.. nonMembers];
        Array.Sort(_members);
        Array.Sort(_others);
    }

    /// <summary>Returns the ROC AUC, in which ties count half, with the 95% interval of DeLong, DeLong and Clarke-Pearson (1988).</summary>
    public (double Value, ConfidenceInterval Interval) Auc()
    {
        var ofMembers = Array.ConvertAll(_members, score => FractionBelow(_others, score));
        var ofOthers = Array.ConvertAll(_others, score => FractionBelow(_members, score));
        var auc = ofMembers.Average();
        var margin = Z * Math.Sqrt(VarianceOfMean(ofMembers) + VarianceOfMean(ofOthers));
        return (
            auc,
            new ConfidenceInterval
            {
                Low = Math.Max(0, auc - margin),
                High = Math.Min(1, auc + margin),
            }
        );
    }

    /// <summary>
    /// Returns the highest true-positive rate at no more than the given false-positive rate; null if even one false positive would exceed that rate.
    /// The interval allows for the uncertainty of the threshold as well.
    /// </summary>
    public (double Value, ConfidenceInterval Interval)? TruePositiveRate(double falsePositiveRate)
    {
        var allowed = (int)Math.Floor((falsePositiveRate * _others.Length) + 1e-9);
        if (allowed < 1)
            return null;

        var spread = (int)Math.Ceiling(Z * Math.Sqrt(allowed));
        return (
            RateAt(allowed),
            new ConfidenceInterval
            {
                Low = WilsonInterval.Of(RateAt(allowed - spread), _members.Length).Low,
                High = WilsonInterval.Of(RateAt(allowed + spread), _members.Length).High,
            }
        );
    }

    /// <summary>Returns points of the ROC curve, denser at low false-positive rates.</summary>
    public IEnumerable<(double FalsePositiveRate, double TruePositiveRate)> Curve(int points) =>
        Enumerable
            .Range(0, points)
            .Select(i => (int)(Math.Pow((double)i / points, 2) * _others.Length))
            .Distinct()
            .Select(allowed => _others[^(allowed + 1)])
            .Select(threshold =>
                (FractionAbove(_others, threshold), FractionAbove(_members, threshold))
            )
            .Append((1, 1))
            .Distinct();

    /// <summary>Returns the fraction of non-members that a threshold accuses if it is just low enough to find a row with this score.</summary>
    public double FalsePositiveRateAt(double score) =>
        1 - ((double)OrderStatistics.CountBelow(_others, score) / _others.Length);

    /// <summary>Returns a lower bound on the ε of any differential-privacy guarantee with this δ, at 99% confidence.</summary>
    /// <param name="delta">The guarantee's δ.</param>
    /// <param name="seed">Chooses among tied rows, and the rows of the larger side.</param>
    public double EpsilonLowerBound(double delta, long seed)
    {
        // The audit assumes that each row was equally likely to be a member, and that guesses depend on the scores alone.
        var random = new SplitMix64((ulong)seed);
        var count = Math.Min(_members.Length, _others.Length);
        bool[] ranked =
        [
            .. Draw(_members, isMember: true)
                .Concat(Draw(_others, isMember: false))
                .OrderByDescending(row => row.Score)
                .ThenBy(row => row.TieBreaker)
                .Select(row => row.IsMember),
        ];
        return PrivacyAudit.LowerBound(ranked, delta);

        List<(double Score, ulong TieBreaker, bool IsMember)> Draw(
            double[] scores,
            bool isMember
        ) =>
            [
                .. scores
                    .OrderBy(_ => random.Next())
                    .Take(count)
                    .Select(score => (score, random.Next(), isMember)),
            ];
    }

    private double RateAt(int falsePositives)
    {
        if (falsePositives < 0)
            return 0;
        return falsePositives >= _others.Length
            ? 1
            : FractionAbove(_members, _others[^(falsePositives + 1)]);
    }

    private static double VarianceOfMean(double[] values)
    {
        var mean = values.Average();
        return values.Sum(value => Math.Pow(value - mean, 2)) / (values.Length - 1) / values.Length;
    }

    private static double FractionAbove(double[] sorted, double score) =>
        (double)(sorted.Length - OrderStatistics.CountAtMost(sorted, score)) / sorted.Length;

    private static double FractionBelow(double[] sorted, double score) =>
        (OrderStatistics.CountBelow(sorted, score) + OrderStatistics.CountAtMost(sorted, score))
        / (2.0 * sorted.Length);
}
