using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Tasks.Rankings;

/// <summary>Learns to order the rows of a query by their relevance, with LightGBM's LambdaRank.</summary>
internal sealed class RankingTask : TableTask
{
    private const int MaxRelevance = RankingEvaluator.MaxRelevance;

    public override FeatureType Type => FeatureType.Ranking;

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [
        .. RankingEvaluator.Cutoffs.Select(cutoff =>
            RankedQueries.Ndcg with
            {
                Name = RankingEvaluator.NameOf(cutoff),
            }
        ),
    ];

    public override string Baseline => "a random order";

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new RankingEvaluator();

    internal override void Check(TrainingConfig config, DocumentParseContext reading)
    {
        base.Check(config, reading);
        Require("query", "the column whose rows are ranked against each other", reading);
        if (config.CrossValidation?.Group is { } group && group != config.Outputs[0].Query)
            reading.ReportKey(
                "cross_validation",
                "group",
                "a ranking's folds are formed by its query column; remove this setting."
            );
    }

    internal override void Check(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        DocumentParseContext reading
    )
    {
        base.Check(config, dataset, start, reading);
        var query = config.Outputs[0].Query!;
        if (
            FindQueryProblem(query, dataset, usesValidation: config.CrossValidation is null) is
            { } problem
        )
            reading.ReportKey(Path, "query", problem);
    }

    internal override HeadPlan? Plan(TrainingConfig config, PlannedColumns columns)
    {
        var output = config.Outputs[0];
        var isFlag = columns.KindOf(output.Column) is ColumnKind.Boolean;
        if (
            columns.Find(output.Column, isFlag ? FeatureType.Binary : FeatureType.Number, Path)
            is not { } column
        )
            return null;

        var min = column.Splits.Min(split => split.Minimum);
        var max = column.Splits.Max(split => split.Maximum);
        if (min < 0 || max > MaxRelevance)
            return column.Reject<HeadPlan>(
                "column",
                $"expected relevance grades from 0 to {MaxRelevance}, but '{column.Name}' has values from {min} to {max}."
            );

        return new HeadPlan
        {
            Name = output.Name,
            Column = column.Name,
            Source = column.Column,
            Type = FeatureType.Number,
            Layers = [],
            Loss = LossKind.LambdaRank,
            Task = new RankingPlan(output.Query!)
            {
                LevelsPerGrade =
                    column.Kind is ColumnKind.Number && max > 0
                        ? RankingPlan.ChooseLevelsPerGrade(max.Value)
                        : null,
            },
        };
    }

    internal override TrainingPlan Complete(TrainingPlan plan, TrainingConfig config) =>
        plan.CrossValidation is { } folds
            ? plan with
            {
                CrossValidation = folds with { Group = config.Outputs[0].Query },
            }
            : plan;

    private protected override IEnumerable<string> OwnColumns(OutputFeatureConfig output) =>
        [output.Query!];

    private static string? FindQueryProblem(
        string query,
        DatasetManifest dataset,
        bool usesValidation
    )
    {
        if (SplitColumns.FindGroupProblem(dataset.Schema, query) is { } problem)
            return problem;

        var missing = dataset
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Column == query)
            .Sum(column => column.Missing);
        if (missing > 0)
            return $"every row needs a query, but '{query}' is missing in {Plurals.Count(missing, "row")}.";

        var holdsOut = dataset.Statistics.Any(split =>
            split.Rows > 0
            && (split.Split == "test" || (usesValidation && split.Split == "validation"))
        );
        return
            holdsOut && dataset.Splits.Kind is not SplitKind.Given && dataset.Splits.Group != query
            ? $"the splits of {dataset.Id} divide the rows of a query, so the scores would be too optimistic. Import the dataset with --group {query}."
            : null;
    }
}
