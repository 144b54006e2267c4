using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Rerankers;

/// <summary>Predicts a passage's relevance to a query with a cross-encoder.</summary>
internal sealed class RerankingTask : GraphTask
{
    public override FeatureType Type => FeatureType.Reranking;

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [RankedQueries.Ndcg, RankedQueries.Mrr, CommonMetrics.RocAuc];

    internal override ColumnKind? TargetKind => ColumnKind.Number;

    internal override bool Recognizes(ModelSignature signature) =>
        signature
            is {
                Task: not "regression",
                Outputs: [{ Shape: [_] or [_, 1] }, ..],
                Inputs: [{ Name: TextInput.Query, Preprocessed: true }, { Name: TextInput.Passage }]
            }
        && !PredictedValues.HasClasses(signature);

    internal override RowContext FindRowContext(
        ModelSignature signature,
        OutputFeatureConfig? output
    ) => new(signature.Inputs[0].Column ?? signature.Inputs[0].Name);

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new RerankingEvaluator();

    // A cross-encoder keeps its columns and their order. Otherwise, the names or the dataset's order say which text is the query.
    internal override List<DatasetColumn> ChooseInputs(
        List<DatasetColumn> available,
        DatasetManifest dataset,
        OutputFeatureConfig output,
        ModelSignature start
    )
    {
        var texts = available.FindAll(column => column.Kind is ColumnKind.Text);
        IEnumerable<string>[] pairs =
        [
            start.Inputs.Select(input => input.Column ?? input.Name),
            [TextInput.Query, TextInput.Passage],
        ];

        return pairs
            .Select(names =>
                names
                    .SelectMany(name =>
                        texts.Where(column => GraphColumns.Matches(name, column.Name))
                    )
                    .ToList()
            )
            .FirstOrDefault(named => named.Count == 2)
            ??
            [
                .. texts.OrderBy(column =>
                    !GraphColumns.Matches(TextInput.Query, column.Name)
                    && !GraphColumns.Matches("question", column.Name)
                ),
            ];
    }

    internal override PlannedObjective? Plan(TrainingConfig config, ObjectiveRequest request) =>
        RerankingPlanner.Plan(config, request);
}
