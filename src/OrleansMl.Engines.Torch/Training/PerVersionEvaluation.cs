using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Breaks evaluation scores down by the dataset version that added the rows, and compares them with the base model.</summary>
internal static class PerVersionEvaluation
{
    /// <param name="table">One or more rows.</param>
    /// <param name="continuation">The fine-tuning plan; null if trained from scratch.</param>
    /// <param name="now">Scores the model, separating the rows up to the given version.</param>
    /// <param name="before">Scores the base model.</param>
    /// <param name="warnings">Receives a warning for each way in which a warm start ended worse.</param>
    public static Evaluation Of(
        SplitTable table,
        ModelPlan plan,
        Continuation? continuation,
        DatasetManifest dataset,
        Func<int?, PerVersionScores> now,
        Func<int?, PerVersionScores> before,
        List<string> warnings
    )
    {
        var since = continuation?.Start.Knows(dataset) is true
            ? continuation.Start.Dataset?.Version
            : null;
        var after = now(since);
        var evaluation = after.All.ToEvaluation(table);
        if (continuation is not null)
        {
            warnings.AddRange(WarmStartWarnings.AgainstBaseline(plan, continuation, evaluation));
            warnings.AddRange(WarmStartWarnings.OfNewClasses(plan, continuation, evaluation));
        }
        // The base model has no predictions for new outputs.
        if (continuation?.Weights.Heads.Count != plan.Heads.Count)
            return evaluation with { Parts = after.ToParts(null), Since = since };
        var then = before(since);
        var start = then.All.ToEvaluation(table.Split);
        evaluation = evaluation with
        {
            Metrics = evaluation
                .Metrics.Concat(Forgetting.Of(plan, table.Parts, since, then, after))
                .ToDictionary(),
            Parts = after.ToParts(then),
            Since = since,
            RecallBefore = Forgetting.RecallOf(start),
            Baseline = plan.Graph?.Objective is null ? evaluation.Baseline : start.Metrics,
        };
        warnings.AddRange(WarmStartWarnings.AgainstStart(plan, continuation, evaluation, start));
        return evaluation;
    }
}
