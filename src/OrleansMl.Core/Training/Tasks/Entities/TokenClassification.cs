using System.Text.Json.Serialization;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Updates.Tasks;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Training.Tasks.Entities;

/// <summary>
/// Tags the words of a text. The loss is the mean cross-entropy of each word's first token, as in <c>transformers</c>. A row's statistics
/// end with one code per token: 0 if it has no label, and otherwise 1 + its true tag × the number of tags + its predicted tag.
/// </summary>
/// <param name="Tensor">The logits, or with a <see cref="Layer"/> the encoder's states; rows × tokens × values.</param>
/// <param name="Spans">The served output.</param>
/// <param name="MaxTokens">The most tokens of an example.</param>
public sealed record TokenClassification(string Tensor, SpanOutput Spans, int MaxTokens)
    : Objective(Tensor)
{
    private const int FirstCode = 2;

    /// <summary>The new layer that computes the logits; null if the graph has one.</summary>
    public LinearLayer? Layer { get; init; }

    /// <inheritdoc/>
    [JsonIgnore]
    public override int Width => FirstCode + MaxTokens;

    internal override TaskEvaluator Evaluator => new EntityEvaluator();

    internal override OutputPostprocessing Postprocessing => Spans;

    private TagScheme Scheme => field ??= new(Spans.Tags);

    internal override Objective AfterTraining() =>
        this with
        {
            Tensor = Spans.Tensor,
            Layer = null,
        };

    internal override void WriteOutputs(ObjectiveGraph graph)
    {
        if (Tensor == Spans.Tensor)
            return;

        var values = graph.Floats(Tensor);
        var logits = Layer is null ? values : graph.Linear(values, Spans.Name, Layer);
        logits.Writer.Node("Identity", [logits.Name], output: Spans.Tensor);
    }

    internal override Symbol WriteStatistics(ObjectiveGraph graph)
    {
        var logits = graph.Floats(Spans.Tensor);
        var labels = graph.Labels;
        var predicted = logits.Apply("ArgMax", Integer("axis", 2), Integer("keepdims", 0)) with
        {
            Type = DataType.Int64,
        };
        var codes =
            ((labels * Spans.Tags.Count) + predicted + 1) * labels.Mask("GreaterOrEqual", 0);

        return Symbol.Concat(
            1,
            ObjectiveGraph.CrossEntropy(logits, labels),
            codes
                .Cast(DataType.Float)
                .Apply("Pad", labels.Vector(0, 0, 0, MaxTokens))
                .Slice(0, MaxTokens, axis: 1)
        );
    }

    internal override ScoredRow Score(ReadOnlySpan<float> row, int position)
    {
        List<int> codes = [];
        foreach (var code in row[FirstCode..])
        {
            if (code > 0)
                codes.Add((int)code - 1);
        }

        var actual = Scheme.Decode(codes.ConvertAll(code => code / Spans.Tags.Count)).ToHashSet();
        var predicted = Scheme
            .Decode(codes.ConvertAll(code => code % Spans.Tags.Count))
            .ToHashSet();
        return EntityEvaluator.Score(
            row[LossEvaluator.Loss],
            row[LossEvaluator.Weight],
            predicted,
            actual
        );
    }
}
