using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Core.Training.Tasks.Entities;

/// <summary>Counts an entity as right if its type and both of its ends are.</summary>
public sealed class EntityEvaluator : LossEvaluator
{
    // The positions of a row's statistics.
    private const int Correct = 2;
    private const int Predicted = 3;
    private const int Actual = 4;

    internal static MetricInfo F1 { get; } = new(MetricNames.EntityF1, "entity F1");

    public override IReadOnlyList<MetricInfo> Deciding { get; } = [F1];

    public override string ExpectedTruth =>
        "a JSON list of spans with start, end and label, or [] for a text without any";

    public override IReadOnlyList<PredictedValue> Decode(IReadOnlyList<InferenceTensor> outputs) =>
        outputs.FirstOrDefault(output => output.Datatype == "BYTES") is { } entities
            ?
            [
                .. PredictedValues
                    .Texts(entities)
                    .Select(json => new PredictedValue
                    {
                        Spans = Parse(json) is { } spans ? SpanText.Write(spans) : null,
                    }),
            ]
            : [];

    public override bool Accepts(GroundTruth truth) => Parse(truth.Label) is not null;

    public override ScoredRow? Score(PredictedValue prediction, GroundTruth truth) =>
        Parse(prediction.Spans) is { } predicted && Parse(truth.Label) is { } actual
            ? Score(loss: 0, weight: 0, predicted, actual)
            : null;

    // As in seqeval, a ratio without any entities is 0.
    public override MetricEstimate? Estimate(MetricSums sums, string name) =>
        base.Estimate(sums, name)
        ?? (
            sums.Rows > 0
            && name
                is MetricNames.EntityF1
                    or MetricNames.EntityPrecision
                    or MetricNames.EntityRecall
                ? new(0, null, 0)
                : null
        );

    /// <summary>Scores one text's entities, whether their ends count characters or words.</summary>
    internal static ScoredRow Score<T>(
        double loss,
        double weight,
        HashSet<T> predicted,
        HashSet<T> actual
    ) => new([loss, weight, predicted.Count(actual.Contains), predicted.Count, actual.Count]);

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        base.AddUnit(sums, unit);
        foreach (var row in unit)
        {
            sums.Add(MetricNames.EntityF1, 2 * row[Correct], row[Predicted] + row[Actual]);
            sums.Add(MetricNames.EntityPrecision, row[Correct], row[Predicted]);
            sums.Add(MetricNames.EntityRecall, row[Correct], row[Actual]);
        }
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [
            MetricNames.EntityF1,
            MetricNames.EntityPrecision,
            MetricNames.EntityRecall,
            MetricNames.Loss,
        ];

    private static HashSet<TextSpan>? Parse(string? json) =>
        SpanText.Parse(json) is { } spans
        && spans.All(span => span.Start >= 0 && span.End > span.Start)
            ? [.. spans.Select(span => new TextSpan(span.Start, span.End, span.Label))]
            : null;
}
