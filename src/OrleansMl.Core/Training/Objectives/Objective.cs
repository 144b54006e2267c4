using System.Numerics.Tensors;
using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Embeddings;
using OrleansMl.Core.Training.Tasks.Entities;
using OrleansMl.Core.Training.Tasks.LanguageModels;
using OrleansMl.Core.Training.Tasks.OwnLosses;
using OrleansMl.Core.Training.Tasks.Rerankers;
using OrleansMl.Core.Training.Tasks.Segmentation;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>
/// A loss that is computed inside an imported graph: the graph's own, or that of a named task. Its nodes produce a few statistics per
/// row, from which training, cross-validation, devices and the cluster's evaluation all compute the same loss and metrics. The first
/// statistic is the row's summed loss and the second its weight, and the loss of some rows is the ratio of their sums.
/// </summary>
/// <param name="Tensor">The graph's tensor from which the loss is computed.</param>
[JsonDerivedType(typeof(OwnLoss), "loss")]
[JsonDerivedType(typeof(CausalLanguageModeling), "causal_lm")]
[JsonDerivedType(typeof(TokenClassification), "token_classification")]
[JsonDerivedType(typeof(SemanticSegmentation), "semantic_segmentation")]
[JsonDerivedType(typeof(Reranking), "reranking")]
[JsonDerivedType(typeof(TextEmbedding), "text_embedding")]
public abstract record Objective(string Tensor)
{
    /// <summary>Whether a row's statistics depend on the other rows of its batch, which must then run whole.</summary>
    public bool IsBatchLevel { get; init; }

    /// <summary>The number of statistics per row.</summary>
    [JsonIgnore]
    public virtual int Width => 2;

    /// <summary>Computes the metrics from <see cref="ObjectiveRows"/>.</summary>
    internal virtual TaskEvaluator Evaluator => new LossEvaluator();

    /// <summary>Whether rows have different weights, such as their numbers of tokens.</summary>
    internal virtual bool WeightsRows => true;

    /// <summary>The step that turns one of the graph's outputs into the served prediction; null if there is none.</summary>
    internal virtual OutputPostprocessing? Postprocessing => null;

    /// <summary>Returns whether a batch's loss is the mean of its parts' losses, weighted by their rows.</summary>
    public bool IsMeanOverRows() => !IsBatchLevel && !WeightsRows;

    /// <summary>Returns the same objective for the trained graph, in which a new head is an ordinary layer.</summary>
    internal virtual Objective AfterTraining() => this;

    /// <summary>Returns the signature that callers see, given the one with the graph's outputs.</summary>
    internal virtual ModelSignature Describe(ModelSignature graph) =>
        graph with
        {
            Outputs = Postprocessing?.Apply(graph.Outputs) ?? graph.Outputs,
        };

    /// <summary>Adds the nodes that compute the statistics, and returns their FP32 tensor of rows × <see cref="Width"/>.</summary>
    internal abstract Symbol WriteStatistics(ObjectiveGraph graph);

    /// <summary>Adds the nodes of the served outputs that the start version lacks.</summary>
    internal virtual void WriteOutputs(ObjectiveGraph graph) { }

    /// <summary>Reduces a row's statistics to what the <see cref="Evaluator"/> needs.</summary>
    /// <param name="position">The number of earlier rows.</param>
    internal virtual ScoredRow Score(ReadOnlySpan<float> row, int position)
    {
        var statistics = new double[row.Length];
        TensorPrimitives.ConvertChecked<float, double>(row, statistics);
        return new(statistics);
    }

    /// <summary>Computes the statistics that depend on all rows of a split.</summary>
    internal virtual IReadOnlyList<ScoredRow> Complete(IReadOnlyList<ScoredRow> rows) => rows;
}
