using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>The scores of one output on the training rows and on held-out rows.</summary>
/// <param name="Head">The output.</param>
/// <param name="Prefix">The prefix of its metrics.</param>
/// <param name="Train">The scores on the training rows.</param>
/// <param name="HeldOut">The scores on the largest held-out split; null if none is large enough.</param>
internal sealed record OutputFit(
    HeadPlan Head,
    string Prefix,
    Evaluation Train,
    Evaluation? HeldOut
)
{
    private const int MinHeldOutRows = 25;

    /// <summary>Whether the output is a number.</summary>
    public bool IsNumber => Head.Type is FeatureType.Number;

    /// <summary>The metric on which <see cref="Skill"/> is based.</summary>
    public string SkillMetric
    {
        get
        {
            if (IsNumber)
                return MetricNames.R2;
            return Train.Metrics.ContainsKey(Prefix + MetricNames.RocAuc)
                ? MetricNames.RocAuc
                : MetricNames.Accuracy;
        }
    }

    /// <summary>The loss that is compared with the baseline's.</summary>
    public string LossMetric => IsNumber ? MetricNames.MeanAbsoluteError : MetricNames.LogLoss;

    /// <summary>Lists the outputs whose scores can be compared with guessing; quantiles, vectors, tags, representations and weighted rows cannot.</summary>
    public static IEnumerable<(int Index, OutputFit Fit)> Of(
        ModelPlan model,
        IReadOnlyList<Evaluation> evaluations
    )
    {
        if (evaluations.FirstOrDefault(scores => scores.Split == "train") is not { } train)
            yield break;

        var heldOut = evaluations
            .Where(scores => scores != train && scores.Examples >= MinHeldOutRows)
            .MaxBy(scores => scores.Examples);
        foreach (var (index, head) in model.Heads.Index())
        {
            if (
                head.HasTarget()
                && head is { Share: null, Tag: null, Shape.Count: 0, SampleWeight: null }
            )
                yield return (
                    index,
                    new OutputFit(
                        head,
                        MetricNames.Prefix(head.Name, model.Heads.Count),
                        train,
                        heldOut
                    )
                );
        }
    }

    /// <summary>Returns a score; NaN if it is undefined, which fails every comparison.</summary>
    public double Score(Evaluation scores, string metric) =>
        scores.Metrics.GetValueOrDefault(Prefix + metric, double.NaN);

    /// <summary>Returns the baseline's score; NaN if it is undefined.</summary>
    public double Baseline(Evaluation scores, string metric) =>
        scores.Baseline.GetValueOrDefault(Prefix + metric, double.NaN);

    /// <summary>Returns a score that is 0 for guessing and 1 for a perfect model.</summary>
    public double Skill(Evaluation scores)
    {
        var guessing = SkillMetric switch
        {
            MetricNames.R2 => 0,
            MetricNames.RocAuc => 0.5,
            _ => Baseline(scores, SkillMetric),
        };
        return (Score(scores, SkillMetric) - guessing) / (1 - guessing);
    }

    /// <summary>Returns the loss relative to the baseline's; NaN with class weights, which shift the probabilities on purpose.</summary>
    public double RelativeLoss(Evaluation scores) =>
        Head.ClassWeights.Count > 0
            ? double.NaN
            : Score(scores, LossMetric) / Baseline(scores, LossMetric);

    /// <summary>Returns whether the model predicts rows no better than guessing does.</summary>
    public bool IsGuessing(Evaluation scores) =>
        Skill(scores) < Math.Clamp(2.5 / Math.Sqrt(scores.Examples), 0.05, 0.35)
        && !(RelativeLoss(scores) < 0.95)
        && (!scores.BeatsBaseline.GetValueOrDefault(Head.Name) || !(RelativeLoss(scores) < 1));

    /// <summary>Describes a metric on the training rows and the held-out rows.</summary>
    public string Compare(string metric) =>
        $"{metric} {Score(Train, metric):0.###} on the training rows and {Score(HeldOut!, metric):0.###} on the {HeldOut!.Split} rows";
}
