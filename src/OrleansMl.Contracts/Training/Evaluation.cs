using System.Collections.ObjectModel;

namespace OrleansMl.Contracts.Training;

/// <summary>A model's scores on one split.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.Evaluation")]
public sealed record Evaluation
{
    /// <summary><c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    [Id(0)]
    public required string Split { get; init; }

    /// <summary>Rows scored.</summary>
    [Id(1)]
    public required long Examples { get; init; }

    /// <summary>Metric name to value.</summary>
    [Id(2)]
    public required IReadOnlyDictionary<string, double> Metrics { get; init; }

    /// <summary>Class labels, in the order of the confusion matrix.</summary>
    [Id(3)]
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>Rows: true class; columns: predicted class.</summary>
    [Id(4)]
    public IReadOnlyList<IReadOnlyList<long>> ConfusionMatrix { get; init; } = [];

    /// <summary>
    /// What a model that ignores its inputs reaches on the same rows, by metric name: it always gives the training rows' most frequent class
    /// (for log loss, their shares) or their mean. Empty where none was scored.
    /// </summary>
    [Id(5)]
    public IReadOnlyDictionary<string, double> Baseline { get; init; } =
        new Dictionary<string, double>();

    /// <summary>
    /// By output: whether the model is significantly better than its baseline. Classes are tested by accuracy, by ROC AUC where they are
    /// imbalanced or have a decision threshold, and by mean recall where they are weighted; numbers by the squared error. Empty where no
    /// baseline was scored.
    /// </summary>
    [Id(6)]
    public IReadOnlyDictionary<string, bool> BeatsBaseline { get; init; } =
        new Dictionary<string, bool>();

    /// <summary>Where several versions of the dataset brought the rows: the scores by version, and of those from before and since the start of a training that went on.</summary>
    [Id(7)]
    public IReadOnlyList<EvaluationPart> Parts { get; init; } = [];

    /// <summary>True class to the share of its rows that the version gave right from which the training went on; empty: there was none, or no classes.</summary>
    [Id(8)]
    public IReadOnlyDictionary<string, double> RecallBefore { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The last dataset version that the training's start had learnt from; rows of later ones were new. Null: it went on from none, or from one of another dataset.</summary>
    [Id(9)]
    public int? Since { get; init; }

    /// <summary>Of a cross-validation: how far its parts' scores lie apart, as their standard deviation, by metric; the metrics are their means.</summary>
    [Id(10)]
    public IReadOnlyDictionary<string, double> Spread { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The 95% confidence intervals of the main metrics, by metric name. Empty for the training split.</summary>
    [Id(11)]
    public IReadOnlyDictionary<string, ConfidenceInterval> ConfidenceIntervals
    {
        get => field ?? ReadOnlyDictionary<string, ConfidenceInterval>.Empty;
        init;
    }

    /// <summary>The dependence between rows that the intervals allow for, such as <c>assume independent rows</c>. Null without intervals.</summary>
    [Id(12)]
    public string? IntervalMethod { get; init; }

    /// <summary>The baseline and the distribution of predictions of each output, by output name. Empty for versions trained by release 0.2.0 or earlier.</summary>
    [Id(13)]
    public IReadOnlyDictionary<string, OutputSummary> Outputs
    {
        get => field ?? ReadOnlyDictionary<string, OutputSummary>.Empty;
        init;
    }

    /// <summary>The column whose values tie rows into groups. Later evaluations of the version allow for it too. Null: there is none.</summary>
    [Id(14)]
    public string? GroupColumn { get; init; }

    /// <summary>The column with each row's time. Later evaluations of the version allow for it too. Null: there is none.</summary>
    [Id(15)]
    public string? TimeColumn { get; init; }
}
