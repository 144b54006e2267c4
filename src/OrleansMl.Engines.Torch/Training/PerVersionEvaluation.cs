using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>The scores of the rows that judge a model, by the dataset versions that brought them, and beside the version that the training went on from.</summary>
internal static class PerVersionEvaluation
{
    /// <summary>Scores a table.</summary>
    /// <param name="table">One or more rows.</param>
    /// <param name="plan">Of the model.</param>
    /// <param name="continuation">How it went on from a version; null: it began with nothing.</param>
    /// <param name="dataset">Where the rows are from.</param>
    /// <param name="now">Scores the model, rows up to a version apart.</param>
    /// <param name="before">Scores what it went on from.</param>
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
        // A model whose outputs are all new never answered before.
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
        };
        warnings.AddRange(WarmStartWarnings.AgainstStart(plan, continuation, evaluation, start));
        return evaluation;
    }
}
