using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Tasks.Classification;

/// <summary>Scores a multi-label output by the micro-averaged F1 of its tags.</summary>
internal sealed class TagEvaluator : TaskEvaluator
{
    // The positions of a row's statistics.
    private const int Correct = 0;
    private const int Predicted = 1;
    private const int Actual = 2;

    public override IReadOnlyList<MetricInfo> Deciding { get; } = [CommonMetrics.MicroF1];

    public override string ExpectedTruth => "a list of tags";

    /// <summary>The tags by the name of their boolean output.</summary>
    public Dictionary<string, string> Tags { get; init; } = [];

    /// <summary>The true tags that count. As in training, those that were too rare to be learned do not.</summary>
    public HashSet<string> Counted { get; init; } = [];

    public char Separator { get; init; }

    public override IReadOnlyList<PredictedValue> Decode(IReadOnlyList<InferenceTensor> outputs)
    {
        var flags = outputs.Where(output => Tags.ContainsKey(output.Name)).ToList();
        var rows = flags is [var first, ..] ? first.Data.Length : 0;
        return
        [
            .. Enumerable
                .Range(0, rows)
                .Select(row => new PredictedValue
                {
                    Tags =
                    [
                        .. flags
                            .Where(flag => flag.Data.Span[row] != 0)
                            .Select(flag => Tags[flag.Name]),
                    ],
                }),
        ];
    }

    public override bool Accepts(GroundTruth truth) => truth.Label is not null;

    public override ScoredRow? Score(PredictedValue prediction, GroundTruth truth)
    {
        if (prediction.Tags is not { } predicted || truth.Label is null)
            return null;

        var actual = TagTexts.Read(truth.Label, Separator).Where(Counted.Contains).ToHashSet();
        return new([predicted.Count(actual.Contains), predicted.Count, actual.Count]);
    }

    /// <summary>Computes the metrics from one matrix per tag, in which class 1 is true.</summary>
    public Dictionary<string, double> Compute(IEnumerable<ConfusionMatrix> tags) =>
        new UnitScores(
            this,
            tags.Select(tag => new ScoredRow([tag[1, 1], tag.Predicted(1), tag.Actual(1)]))
        ).Compute();

    // As in scikit-learn, precision without predicted tags is 0, and so is recall without true ones.
    public override MetricEstimate? Estimate(MetricSums sums, string name) =>
        base.Estimate(sums, name)
        ?? (
            name is MetricNames.MicroPrecision or MetricNames.MicroRecall
            && sums[MetricNames.MicroF1].Count > 0
                ? new(0, null, 0)
                : null
        );

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        foreach (var row in unit)
        {
            sums.Add(MetricNames.MicroF1, 2 * row[Correct], row[Predicted] + row[Actual]);
            sums.Add(MetricNames.MicroPrecision, row[Correct], row[Predicted]);
            sums.Add(MetricNames.MicroRecall, row[Correct], row[Actual]);
        }
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [MetricNames.MicroF1, MetricNames.MicroPrecision, MetricNames.MicroRecall];
}
