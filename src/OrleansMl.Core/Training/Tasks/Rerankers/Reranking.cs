using System.Text.Json.Serialization;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Objectives;
using static System.FormattableString;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Training.Tasks.Rerankers;

/// <summary>
/// Scores a query and a passage that are read together. The loss is the binary cross-entropy of one logit, as for a <c>CrossEncoder</c> of
/// Sentence Transformers. A row's statistics end with its logit, its relevance and the two halves of its query's key.
/// </summary>
/// <param name="Tensor">The logit, or with a <see cref="Layer"/> the encoder's pooled states.</param>
/// <param name="Name">The served output, which is the logit's sigmoid.</param>
public sealed record Reranking(string Tensor, string Name) : Objective(Tensor)
{
    private const int LabelCount = 3;

    /// <summary>The new layer that computes the logit; null if the graph has one.</summary>
    public LinearLayer? Layer { get; init; }

    /// <inheritdoc/>
    [JsonIgnore]
    public override int Width => 3 + LabelCount;

    internal override TaskEvaluator Evaluator => new RerankingEvaluator();

    internal override bool WeightsRows => false;

    private string Logits => Layer is null ? Tensor : $"{Name}/logits";

    internal override Objective AfterTraining() => this with { Tensor = Logits, Layer = null };

    internal override ModelSignature Describe(ModelSignature graph) =>
        graph with
        {
            Task = "unknown",
            ClassLabels = [],
        };

    internal override void WriteOutputs(ObjectiveGraph graph)
    {
        if (graph.Computes(Name))
            return;

        var values = graph.Floats(Tensor);
        if (Layer is not null)
            values.Writer.Node(
                "Identity",
                [graph.Linear(values, Name, Layer).Name],
                output: Logits
            );

        values.Writer.Node("Sigmoid", [graph.Floats(Logits).Reshape(-1).Name], output: Name);
    }

    internal override Symbol WriteStatistics(ObjectiveGraph graph)
    {
        var logit = graph.Floats(Logits).Reshape(-1, 1);
        var labels = graph
            .Labels.Cast(DataType.Float)
            .Apply("Pad", logit.Vector(0, 0, 0, LabelCount));
        var relevance = labels.Slice(0, 1, axis: 1) / logit.Constant(TokenEncoding.RelevanceScale);
        var loss = logit.Apply("Softplus") - (logit * relevance);

        return Symbol.Concat(
            1,
            (loss * graph.Constant([2], 1, 0)) + graph.Constant([2], 0, 1),
            logit,
            relevance,
            labels.Slice(1, LabelCount, axis: 1) * RankedQueries.KeyScale
        );
    }

    internal override ScoredRow Score(ReadOnlySpan<float> row, int position) =>
        RerankingEvaluator.Score(
            loss: row[0],
            weight: row[1],
            logit: row[2],
            relevance: row[3],
            query: Invariant($"{row[4]} {row[5]}")
        );
}
