using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.Evaluators;

/// <summary>
/// Defines how good a task's predictions are: it decodes outputs, scores them against ground truth, adds the rows of each independent unit to
/// <see cref="MetricSums"/>, and computes metrics from those. It has no mutable state.
/// </summary>
public abstract class TaskEvaluator
{
    /// <summary>The ratio whose root is the RMSE.</summary>
    public const string SquaredError = "mse";

    private protected TaskEvaluator() { }

    /// <summary>What is independent: the rows of one unit are added together.</summary>
    public virtual EvaluationUnit Unit => EvaluationUnit.Row;

    /// <summary>The metric that decides between versions.</summary>
    public MetricInfo Primary => Deciding[0];

    /// <summary>The primary metric, followed by those that take its place where the rows do not define it.</summary>
    public abstract IReadOnlyList<MetricInfo> Deciding { get; }

    /// <summary>The ground truth of one row, as words that follow "expected"; null if the task cannot be scored from served predictions.</summary>
    public virtual string? ExpectedTruth => null;

    /// <summary>The number of future steps that have metrics of their own; see <see cref="MetricInfo.HasSteps"/>.</summary>
    public virtual int Steps => 0;

    /// <summary>Whether a predicted number is in the unit of the ground truth, so that their sums can be compared.</summary>
    internal virtual bool PredictsAmounts => false;

    /// <summary>What confidence intervals assume, as words that follow "they".</summary>
    internal virtual string IntervalMethod =>
        Unit switch
        {
            EvaluationUnit.Query => "treat queries as independent",
            EvaluationUnit.Series => "treat series as independent",
            _ => "assume independent rows",
        };

    /// <summary>Returns a version's evaluator. With several outputs, it is that of the first.</summary>
    public static TaskEvaluator Of(ModelSignature signature) =>
        TaskRegistry.Of(signature).CreateEvaluator(signature);

    /// <summary>Reads one prediction per row from a response; empty if the response lacks the output.</summary>
    public virtual IReadOnlyList<PredictedValue> Decode(IReadOnlyList<InferenceTensor> outputs) =>
        [];

    /// <summary>Returns whether ground truth is of the kind that <see cref="ExpectedTruth"/> describes.</summary>
    public virtual bool Accepts(GroundTruth truth) => false;

    /// <summary>Scores a prediction. Returns null if the ground truth is not accepted, or the prediction is not finite.</summary>
    public virtual ScoredRow? Score(PredictedValue prediction, GroundTruth truth) => null;

    /// <summary>Adds the rows of one unit.</summary>
    public void Add(MetricSums sums, params ReadOnlySpan<ScoredRow> unit)
    {
        ArgumentNullException.ThrowIfNull(sums);
        sums.Rows += unit.Length;
        if (unit is not [{ Weight: { } weight }])
        {
            AddUnit(sums, unit);
            return;
        }

        // Scaling both sides of each ratio turns a mean into a weighted mean.
        var own = new MetricSums();
        AddUnit(own, unit);
        foreach (var (name, ratio) in own.Ratios)
            sums.Add(name, weight * ratio.Numerator, weight * ratio.Denominator);
    }

    /// <summary>Computes the metrics that the sums define, the most informative first.</summary>
    [SuppressMessage(
        "Design",
        "MA0016",
        Justification = "The caller owns the result, and may add metrics."
    )]
    public Dictionary<string, double> Compute(MetricSums sums)
    {
        Dictionary<string, double> metrics = [];
        foreach (var name in NameMetrics(sums))
        {
            if (Estimate(sums, name) is { } estimate)
                metrics[name] = estimate.Value;
        }

        return metrics;
    }

    /// <summary>Estimates one metric; null if the sums do not define it.</summary>
    public virtual MetricEstimate? Estimate(MetricSums sums, string name) =>
        name switch
        {
            MetricNames.RootMeanSquaredError => RootOf(sums[SquaredError].Estimate()),
            MetricNames.RocAuc => EstimateRocAuc(sums),
            MetricNames.PrAuc => RankedScores.Of(sums.Scores) is { } ranked
                ? new(ranked.AveragePrecision(), null, sums.Rows)
                : null,
            _ => sums[name].Estimate(),
        };

    /// <summary>Returns the first of the <see cref="Deciding"/> metrics that all the sums define, or null.</summary>
    public MetricInfo? ChooseMetric(params IReadOnlyList<MetricSums> versions) =>
        Deciding.FirstOrDefault(metric =>
            versions.All(sums => Estimate(sums, metric.Name) is not null)
        );

    /// <inheritdoc cref="UnitScores.Units"/>
    internal virtual IEnumerable<int[]> Divide(IReadOnlyList<ScoredRow> rows)
    {
        var positions = Enumerable.Range(0, rows.Count);
        return Unit is EvaluationUnit.Row
            ? positions.Chunk(1)
            : positions.GroupBy(row => rows[row].Unit).Select(unit => unit.ToArray());
    }

    /// <summary>Lists the metrics that <see cref="Compute"/> can return.</summary>
    internal IEnumerable<string> ListMetrics() => NameMetrics(new MetricSums());

    /// <summary>Returns a row as a model with one constant score would have it; null if that is not the task's baseline.</summary>
    internal virtual ScoredRow? ToBaseline(ScoredRow row) => null;

    /// <summary>
    /// Returns a function from one unit's sums to its influence on a deciding metric: the derivative with respect to the unit's weight. The
    /// influence is NaN if the unit does not count for the metric.
    /// </summary>
    internal virtual Func<MetricSums, double> Linearize(MetricSums all, string name)
    {
        if (name is MetricNames.RootMeanSquaredError)
        {
            var root = Math.Max(double.Epsilon, Estimate(all, name)!.Value.Value);
            return unit => all[SquaredError].InfluenceOf(unit[SquaredError]) / (2 * root);
        }

        if (name is not MetricNames.RocAuc)
            return unit => all[name].InfluenceOf(unit[name]);

        var influences = RankedScores.Of(all.Scores)!.RocInfluences();
        return unit =>
            unit.Scores.Count == 0
                ? double.NaN
                : unit.Scores.Sum(level =>
                    (level.Value.Positives * influences[level.Key].Positive)
                    + (level.Value.Negatives * influences[level.Key].Negative)
                );
    }

    private protected abstract void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit);

    /// <summary>Lists the metrics that <see cref="Compute"/> tries.</summary>
    private protected abstract IEnumerable<string> NameMetrics(MetricSums sums);

    private static MetricEstimate? RootOf(MetricEstimate? mean) =>
        mean is { Value: > 0 } square
            ? new(Math.Sqrt(square.Value), square.Variance / (4 * square.Value), square.Units)
            : mean;

    private static MetricEstimate? EstimateRocAuc(MetricSums sums)
    {
        if (RankedScores.Of(sums.Scores) is not { } ranked)
            return null;

        var squares = ranked
            .RocInfluences()
            .Sum(level =>
                (sums.Scores[level.Key].Positives * Math.Pow(level.Value.Positive, 2))
                + (sums.Scores[level.Key].Negatives * Math.Pow(level.Value.Negative, 2))
            );
        var rows = (long)ranked.Positives + ranked.Negatives;

        // The only row of a class has no influence, which would hide nearly all the noise.
        var hasVariance = Math.Min(ranked.Positives, ranked.Negatives) > 1;
        return new(ranked.RocAuc(), hasVariance ? squares * rows / (rows - 1) : null, rows);
    }
}
