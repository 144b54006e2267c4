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

    /// <summary>The metric values, by name.</summary>
    [Id(2)]
    public required IReadOnlyDictionary<string, double> Metrics { get; init; }

    /// <summary>Class labels, in the order of the confusion matrix.</summary>
    [Id(3)]
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>Rows: true class; columns: predicted class.</summary>
    [Id(4)]
    public IReadOnlyList<IReadOnlyList<long>> ConfusionMatrix { get; init; } = [];

    /// <summary>
    /// The scores of a baseline that ignores its inputs, on the same rows, by metric name. A regression baseline predicts the training mean.
    /// A classification baseline predicts the most frequent training class, with the class frequencies as probabilities. Empty if no baseline was scored.
    /// </summary>
    [Id(5)]
    public IReadOnlyDictionary<string, double> Baseline { get; init; } =
        new Dictionary<string, double>();

    /// <summary>
    /// Whether the model is significantly better than its baseline, by output name. For regression, the test compares squared errors.
    /// For classification, the test normally compares accuracy. It compares ROC AUC if the classes are imbalanced or the output has a
    /// decision threshold, and mean recall if the classes are weighted. Online training compares accuracy or absolute errors. Empty if no baseline was scored.
    /// </summary>
    [Id(6)]
    public IReadOnlyDictionary<string, bool> BeatsBaseline { get; init; } =
        new Dictionary<string, bool>();

    /// <summary>The scores for each dataset version that added rows, if there are several such versions. After a warm start, the list also has separate scores for the old rows and the new rows.</summary>
    [Id(7)]
    public IReadOnlyList<EvaluationPart> Parts { get; init; } = [];

    /// <summary>The per-class recall of the model version that this run was warm-started from. Empty for regression, and for runs without a warm start.</summary>
    [Id(8)]
    public IReadOnlyDictionary<string, double> RecallBefore { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The last dataset version that the parent model was trained on; rows of later versions were new. Null if there was no parent, or it was trained on another dataset.</summary>
    [Id(9)]
    public int? Since { get; init; }

    /// <summary>For cross-validation: the standard deviation of the scores across folds, by metric. The metrics are the means across folds.</summary>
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

    /// <summary>A phrase that says how the confidence intervals treat correlated rows, such as <c>assume independent rows</c>. Null without intervals.</summary>
    [Id(12)]
    public string? IntervalMethod { get; init; }

    /// <summary>The baseline and the distribution of predictions of each output, by output name. Empty for versions trained by release 0.2.0 or earlier.</summary>
    [Id(13)]
    public IReadOnlyDictionary<string, OutputSummary> Outputs
    {
        get => field ?? ReadOnlyDictionary<string, OutputSummary>.Empty;
        init;
    }

    /// <summary>The column that assigns rows to groups, such as a customer ID; null if there is none. Later evaluations of the model version use the same column for their confidence intervals.</summary>
    [Id(14)]
    public string? GroupColumn { get; init; }

    /// <summary>The column with each row's time; null if there is none. Later evaluations of the model version use the same column for their confidence intervals.</summary>
    [Id(15)]
    public string? TimeColumn { get; init; }
}
