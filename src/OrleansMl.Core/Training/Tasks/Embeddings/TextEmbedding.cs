using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Updates.Numbers;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Training.Tasks.Embeddings;

/// <summary>
/// Trains an encoder with in-batch negatives, like <c>MultipleNegativesRankingLoss</c> of Sentence Transformers: each anchor must choose
/// its positive among all positives of the batch. A row's statistics end with the keys of both texts, and their embeddings of unit length.
/// </summary>
/// <param name="Tensor">The embedding.</param>
/// <param name="Dimensions">Its length.</param>
/// <param name="MaxTokens">The most tokens of a text.</param>
public sealed record TextEmbedding(string Tensor, int Dimensions, int MaxTokens) : Objective(Tensor)
{
    /// <summary>The factor from a cosine similarity to a logit.</summary>
    internal const int Scale = 20;

    /// <summary>The position of the anchor's embedding among the statistics.</summary>
    internal const int FirstValue = 2 + (2 * KeyParts);

    private const int KeyParts = 2;

    /// <summary>The largest prime that FP32 holds with all integers below it.</summary>
    private const long KeyModulus = 16_777_213;

    /// <inheritdoc/>
    [JsonIgnore]
    public override int Width => FirstValue + (2 * Dimensions);

    internal override TaskEvaluator Evaluator => new RetrievalEvaluator();

    internal override bool WeightsRows => false;

    // Serving counts the tokens of every text encoder.
    internal override ModelSignature Describe(ModelSignature graph) =>
        graph with
        {
            Outputs =
            [
                .. graph.Outputs,
                new()
                {
                    Name = Encoders.TokenCount,
                    Datatype = "INT64",
                    Shape = [-1, 1],
                    Auxiliary = true,
                },
            ],
            Task = "unknown",
            ClassLabels = [],
        };

    internal override Symbol WriteStatistics(ObjectiveGraph graph)
    {
        var tokens = graph.Tokens!;
        var labels = graph.Labels;
        var isToken = labels.Compare("GreaterOrEqual", labels.Constant(0));
        var ids = isToken.Choose(labels, labels.Constant(tokens.PadId!.Value));
        var mask = isToken.Cast(DataType.Int64);
        List<(string, Symbol)> inputs = [(tokens.Values.Name, ids), (tokens.Mask!.Name, mask)];
        if (tokens.TypeIds is { } types)
            inputs.Add((types.Name, mask * 0));

        var anchors = Normalize(graph.Floats(Tensor));
        var positives = Normalize(graph.Repeat(Tensor, inputs));
        var logits = anchors.MatMul(positives.Transpose(1, 0)) * Scale;

        return Symbol.Concat(
            1,
            ObjectiveGraph.CrossEntropy(
                logits.Unsqueeze(1),
                graph.CountRows().Positions().Unsqueeze(1)
            ),
            KeyOf(graph.Integers(tokens.Values.Name), graph.Integers(tokens.Mask.Name)),
            KeyOf(ids, mask),
            anchors,
            positives
        );
    }

    internal override ScoredRow Score(ReadOnlySpan<float> row, int position) =>
        base.Score(position < RetrievalEvaluator.MaxRows ? row : row[..FirstValue], position);

    internal override IReadOnlyList<ScoredRow> Complete(IReadOnlyList<ScoredRow> rows) =>
        RetrievalEvaluator.Rank(rows, Dimensions);

    private static Symbol Normalize(Symbol vectors) =>
        vectors / ((vectors * vectors).Sum(1) + 1e-24).Sqrt();

    /// <summary>Hashes each row's tokens. Equal embeddings cannot identify a text, or a model that collapsed would rank perfectly.</summary>
    private Symbol KeyOf(Symbol ids, Symbol mask)
    {
        var random = new SplitMix64(0);
        var factors = new long[(MaxTokens + 1) * KeyParts];
        for (var i = 0; i < factors.Length; i++)
            factors[i] = random.NextBelow(KeyModulus);

        var positions = mask.Apply("CumSum", mask.Constant(1));
        var modulus = ids.Constant(KeyModulus);
        var terms =
            ids.Vector(factors).Reshape(-1, KeyParts).Apply("Gather", positions, Integer("axis", 0))
            * ((ids + 1) * mask).Unsqueeze(2);
        return terms
                .Apply("Mod", modulus)
                .Sum(1)
                .Apply("Mod", modulus)
                .Flatten(1)
                .Cast(DataType.Float) * RankedQueries.KeyScale;
    }
}
