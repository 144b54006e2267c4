using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Privacy.MembershipInference;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Training;

namespace OrleansMl.Core.Reports.Membership;

/// <summary>Attacks a model with shadow models, within a budget of training time.</summary>
internal static class ShadowAttack
{
    private const string Title = "shadow-model attack";
    private const int MinModels = 4;
    private const int MaxModels = 16;
    private const int MaxCandidates = 5_000;
    private const int MinTrainingRows = 200;
    private const int MaxTrainingRows = 50_000;

    /// <summary>The training time of all shadow models, as estimated from the version's own.</summary>
    private const double BudgetSeconds = 180;

    /// <summary>Returns the attack, whose members are the first of <paramref name="rows"/>; null if it was skipped.</summary>
    public static AttackSummary? Run(
        ReportContext context,
        MembershipRows rows,
        SectionWriter section
    )
    {
        if ((FindObstacle(context) ?? FindRowScales(context)) is { } obstacle)
        {
            section.Skip($"the {Title}", obstacle);
            return null;
        }

        // Shadow models resemble the version best if they train on as many rows. A tenth is kept for early stopping.
        var (models, size) = Size(context);
        var count = Math.Min(
            Math.Min(rows.Members.Length, rows.NonMembers.Length),
            Math.Min(MaxCandidates, size * 9 / 10)
        );
        var members = rows.Members[..count];
        var others = rows.NonMembers[..count];
        var rest = ExplainedSample
            .Draw(context.Training.Count, int.MaxValue, context.Seed)
            .Except(members)
            .Take(size - count);
        var request = new ShadowRequest
        {
            Rows = ReportRows.Concat([
                context.Training.Take(members),
                context.Evaluated.Take(others),
                context.Training.Take([.. rest]),
            ]),
            Trained = Assign(models, 2 * count, context.Seed),
            Output = context.Output,
        };
        var result = context.Worker!.Run<ShadowRequest, ShadowResult>(
            ShadowRequest.Analysis,
            request
        );

        var observed = members
            .Select(row => Observe(context.TrainingPredictions, context.Training, row))
            .Concat(others.Select(row => Observe(context.Predictions, context.Evaluated, row)));
        var scores = LikelihoodRatios.Compute(
            Statistics(observed),
            [.. result.Predictions.Select(Statistics)],
            request.Trained
        );

        var attack = new AttackSummary("shadow", Title, scores[..count], scores[count..]);
        attack.AddMetrics(section);
        section.AddNote(
            $"The {Title} trained {models} models from scratch with this model's configuration, on up to {size:N0} rows each. The attack compares {count:N0} training rows with the same number of held-out rows."
        );
        section.AddData(Export(request.Rows, scores));
        return attack;

        double[] Statistics(IEnumerable<double> predictions) =>
            [
                .. context.IsClassification
                    ? predictions.Select(LikelihoodRatios.Confidence)
                    : predictions,
            ];
    }

    private static string? FindRowScales(ReportContext context) =>
        TrainedVersion
            .Of(context.Version)
            .Outputs.Any(output => (output.SampleWeight ?? output.Exposure) is not null)
            ? "shadow models have no sample weights or exposures, so they would not resemble this version"
            : null;

    private static string? FindObstacle(ReportContext context) =>
        context switch
        {
            { Version.Lineage.Privacy: not null } =>
                "shadow models are trained without differential privacy, so they would not resemble this version",
            { Options.ShadowModels: 0 } => "shadow_models is 0",
            _ when TrainedVersion.Of(context.Version).Config?.StartFrom is not null =>
                "shadow models are trained from scratch, so they would not resemble this fine-tuned version",
            _ => context.RetrainingObstacle,
        };

    /// <summary>Returns the number of models and of rows per model. To fit the budget, it reduces the models first.</summary>
    private static (int Models, int Rows) Size(ReportContext context)
    {
        var rows = Math.Min(context.Training.Count, MaxTrainingRows);
        if (context.Options.ShadowModels is { } requested)
            return (Math.Max(MinModels, requested + (requested % 2)), rows);

        var secondsPerRow =
            (context.Run?.TrainingSeconds ?? BudgetSeconds / MinModels)
            / RowSelection.CountRows(context.Dataset!, "train");
        var affordable = BudgetSeconds / Math.Max(secondsPerRow, 1e-9);
        var models = 2 * (int)(Math.Clamp(affordable / rows, MinModels, MaxModels) / 2);
        return (models, (int)Math.Min(rows, Math.Max(MinTrainingRows, affordable / models)));
    }

    /// <summary>Gives each pair of models the two halves of a random split, so that every candidate is in exactly half of the models.</summary>
    private static List<bool[]> Assign(int models, int candidates, long seed)
    {
        List<bool[]> trained = [];
        for (var pair = 0; pair < models / 2; pair++)
        {
            var order = ExplainedSample.Draw(candidates, candidates, seed + pair + 1);
            trained.Add(Array.ConvertAll(order, position => position % 2 == 0));
            trained.Add(Array.ConvertAll(order, position => position % 2 == 1));
        }
        return trained;
    }

    private static double Observe(ReportPredictions predictions, ReportRows rows, int row) =>
        predictions.ClassCount > 0
            ? predictions.ProbabilityOf(row, (int)rows.Targets[row])
            : predictions.Values[row] - rows.Targets[row];

    private static ReportTable Export(ReportRows candidates, double[] scores) =>
        new()
        {
            Name = "shadow_scores",
            Title = "Scores of the shadow-model attack",
            Columns = ["row_number", "member", "log_likelihood_ratio"],
            Rows =
            [
                .. scores.Select(
                    (score, i) =>
                        new ReportCell[]
                        {
                            (double)candidates.RowNumbers[i],
                            i < scores.Length / 2 ? 1 : 0,
                            score,
                        }
                ),
            ],
        };
}
