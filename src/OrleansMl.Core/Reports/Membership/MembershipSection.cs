using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Training.Families;

namespace OrleansMl.Core.Reports.Membership;

/// <summary>Tests whether a model's predictions reveal which rows it was trained on.</summary>
public sealed class MembershipSection : IReportSection
{
    private const int MinRows = 20;

    /// <summary>An attack is reported if its AUC is above this with 95% confidence.</summary>
    private const double AcceptableAuc = 0.55;

    /// <inheritdoc/>
    public string Name => ReportSections.Privacy;

    /// <inheritdoc/>
    public void WriteTask(ReportContext context, SectionWriter section) =>
        section.Skip("membership inference", context.TaskObstacle);

    /// <inheritdoc/>
    public void Write(ReportContext context, SectionWriter section)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(section);
        if (context.MembershipObstacle is { } obstacle)
        {
            section.Skip("membership inference", obstacle);
            return;
        }

        var rows = MembershipRows.Choose(context, section);
        if (Math.Min(rows.Members.Length, rows.NonMembers.Length) < MinRows)
        {
            section.Skip(
                "membership inference",
                $"it needs {MinRows} training rows and {MinRows} held-out rows, and has {rows.Members.Length:N0} and {rows.NonMembers.Length:N0}"
            );
            return;
        }

        var losses = context.TrainingPredictions.Losses(context.Training.Targets);
        var byLoss = AttackByLoss(context, rows, losses, section);
        AddEpsilon(context, rows, byLoss, section);

        AttackSummary? byShadows = null;
        try
        {
            byShadows = ShadowAttack.Run(context, rows, section);
        }
        finally
        {
            // A failed worker must not hide what the losses showed.
            List<AttackSummary> attacks = byShadows is null ? [byLoss] : [byLoss, byShadows];
            AddCurves(attacks, section);
            AddRowsAtRisk(context, rows, losses, attacks[^1], section);
            AddFinding(context, rows, attacks.MaxBy(attack => attack.Auc.Interval.Low)!, section);
        }
    }

    private static AttackSummary AttackByLoss(
        ReportContext context,
        MembershipRows rows,
        double[] memberLosses,
        SectionWriter section
    )
    {
        var otherLosses = context.Predictions.Losses(context.Evaluated.Targets);
        var attack = new AttackSummary(
            "membership",
            "loss-threshold attack",
            [.. rows.Members.Select(row => -memberLosses[row])],
            [.. rows.NonMembers.Select(row => -otherLosses[row])]
        );
        attack.AddMetrics(section);
        section.AddNote(
            $"The loss-threshold attack guesses that a row was in the training data if its {context.Predictions.LossName} is low. It compares {rows.Members.Length:N0} training rows with {rows.NonMembers.Length:N0} held-out rows. An AUC of 0.5 is no better than random guessing."
        );
        section.AddData(
            new ReportTable
            {
                Name = "membership_losses",
                Title = "Losses of members and non-members",
                Columns = ["row_number", "member", "loss"],
                Rows =
                [
                    .. rows
                        .Members.Order()
                        .Select(row => Export(context.Training, row, 1, memberLosses)),
                    .. rows
                        .NonMembers.Order()
                        .Select(row => Export(context.Evaluated, row, 0, otherLosses)),
                ],
            }
        );
        return attack;

        static ReportCell[] Export(ReportRows from, int row, int member, double[] losses) =>
            [(double)from.RowNumbers[row], member, losses[row]];
    }

    private static void AddEpsilon(
        ReportContext context,
        MembershipRows rows,
        AttackSummary attack,
        SectionWriter section
    )
    {
        if (rows.Dependence is { } dependence)
        {
            section.Skip("the lower bound on ε", dependence);
            return;
        }

        var promise = context.Version.Lineage.Privacy;
        var bound = attack.Attack.EpsilonLowerBound(promise?.Delta ?? 0, context.Seed);
        section.AddMetric(
            "epsilon_lower_bound",
            "Lower bound on ε from the attack, at 99% confidence",
            bound,
            higherIsBetter: false
        );
        if (promise is null)
            return;

        var measurement =
            $"ε ≥ {bound:0.###} against the promised ε = {promise.Epsilon:0.###} at δ = {promise.Delta:G2}";
        section.AddNote($"The attack shows {measurement}.");
        if (bound > promise.Epsilon)
            section.AddFinding(
                FindingSeverity.Critical,
                "privacy_promise_contradicted",
                "The attack recognizes training rows more often than the differential-privacy guarantee allows.",
                measurement,
                "Check that the training and held-out rows are random samples of the same data, and that no record occurs twice. Do not rely on the privacy guarantee until you have found the cause."
            );
    }

    private static void AddCurves(List<AttackSummary> attacks, SectionWriter section) =>
        section.Add(
            new ReportChart
            {
                Name = "membership_roc",
                Title = "Membership inference",
                Description =
                    "A curve above the diagonal means that the attack recognizes training rows.",
                Kind = ChartKind.Line,
                XLabel = "false-positive rate",
                YLabel = "true-positive rate",
                Series =
                [
                    .. attacks.Select(attack => attack.ToCurve()),
                    new ReportSeries
                    {
                        Name = "guessing",
                        X = [0, 1],
                        Y = [0, 1],
                        IsReference = true,
                    },
                ],
            }
        );

    private static void AddRowsAtRisk(
        ReportContext context,
        MembershipRows rows,
        double[] losses,
        AttackSummary attack,
        SectionWriter section
    )
    {
        var caveat =
            attack.Auc.Interval.Low > 0.5
                ? ""
                : " The attack is no better than guessing overall, so these rows may stand out by chance.";
        section.Add(
            new ReportTable
            {
                Name = "rows_at_risk",
                Title = "Training rows most at risk",
                Description =
                    $"The training rows that the {attack.Title} identifies most confidently. Each row has a false-positive rate. A rate of 1% means that, to flag this row, the attack would also wrongly flag 1% of the held-out rows.{caveat}",
                Columns = ["row_number", context.Label, "loss", "false-positive rate"],
                Rows =
                [
                    .. attack
                        .MostExposed()
                        .Select(each => Row(rows.Members[each.Member], each.FalsePositiveRate)),
                ],
            }
        );

        ReportCell[] Row(int row, double falsePositiveRate)
        {
            var target = context.Training.Targets[row];
            var label = context.IsClassification
                ? context.Classes[(int)target]
                : (ReportCell)target;
            return
            [
                (double)context.Training.RowNumbers[row],
                label,
                losses[row],
                falsePositiveRate,
            ];
        }
    }

    private static void AddFinding(
        ReportContext context,
        MembershipRows rows,
        AttackSummary attack,
        SectionWriter section
    )
    {
        var (auc, interval) = attack.Auc;
        if (interval.Low <= AcceptableAuc)
            return;

        var measurement =
            $"AUC {auc:0.000} ({interval.Low:0.000} to {interval.High:0.000}) of the {attack.Title}; 0.5 is guessing";
        var remedy = context switch
        {
            { Version.Lineage.Privacy: not null } => "train with a smaller ε",
            _ => (context.Plan?.Family ?? ModelFamily.Network).Advice.Memorization,
        };
        if (rows.IsShifted)
            section.AddFinding(
                FindingSeverity.Info,
                "membership_or_drift",
                "The attack can distinguish training rows from later rows. Either the model memorized its training data, or the data drifted.",
                measurement,
                "To distinguish memorization from drift, train again with a random split of the same rows."
            );
        else
            section.AddFinding(
                FindingSeverity.Warning,
                "membership_inference",
                "The model's predictions reveal which rows it was trained on.",
                measurement,
                $"If you need to hide which records were in the training data, {remedy}."
            );
    }
}
