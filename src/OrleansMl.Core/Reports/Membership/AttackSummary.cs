using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Privacy.MembershipInference;

namespace OrleansMl.Core.Reports.Membership;

/// <summary>The result of one membership attack.</summary>
/// <param name="prefix">Begins the names of its metrics.</param>
/// <param name="title">Names the attack for people.</param>
/// <param name="members">The members' scores; a higher score means "member".</param>
/// <param name="nonMembers">The non-members' scores.</param>
internal sealed class AttackSummary(
    string prefix,
    string title,
    double[] members,
    double[] nonMembers
)
{
    private const int CurvePoints = 100;
    private const int ListedRows = 10;

    private static readonly (double Rate, string Name)[] FalsePositiveRates =
    [
        (0.001, "01pct"),
        (0.01, "1pct"),
    ];

    public MembershipAttack Attack { get; } = new(members, nonMembers);

    public string Title => title;

    public (double Value, ConfidenceInterval Interval) Auc
    {
        get
        {
            if (field == default)
                field = Attack.Auc();
            return field;
        }
    }

    public void AddMetrics(SectionWriter section)
    {
        section.AddMetric(
            $"{prefix}_auc",
            $"AUC of the {title}",
            Auc.Value,
            higherIsBetter: false,
            Auc.Interval
        );
        foreach (var (rate, name) in FalsePositiveRates)
        {
            var description = $"rate of the {title} at {rate:0.#%} false positives";
            if (Attack.TruePositiveRate(rate) is var (value, interval))
                section.AddMetric(
                    $"{prefix}_tpr_{name}",
                    $"True-positive {description}",
                    value,
                    higherIsBetter: false,
                    interval
                );
            else
                section.Skip(
                    $"the true-positive {description}",
                    $"it takes at least {1 / rate:N0} held-out rows to measure, and the attack has {nonMembers.Length:N0}"
                );
        }
    }

    public ReportSeries ToCurve()
    {
        var points = Attack.Curve(CurvePoints).ToList();
        return new ReportSeries
        {
            Name = title,
            X = points.ConvertAll(point => point.FalsePositiveRate),
            Y = points.ConvertAll(point => point.TruePositiveRate),
        };
    }

    /// <summary>Returns the positions of the members with the highest scores, and the false-positive rate at which each is found.</summary>
    public IEnumerable<(int Member, double FalsePositiveRate)> MostExposed() =>
        Enumerable
            .Range(0, members.Length)
            .OrderByDescending(member => members[member])
            .Take(ListedRows)
            .Select(member => (member, Attack.FalsePositiveRateAt(members[member])));
}
