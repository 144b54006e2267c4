using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Embeddings;

/// <summary>Embeds matching texts close to each other.</summary>
internal sealed class TextEmbeddingTask : GraphTask
{
    public override FeatureType Type => FeatureType.TextEmbedding;

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [RankedQueries.Ndcg, RankedQueries.Mrr];

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new RetrievalEvaluator();

    internal override PlannedObjective? Plan(TrainingConfig config, ObjectiveRequest request) =>
        TextEmbeddingPlanner.Plan(config, request);
}
