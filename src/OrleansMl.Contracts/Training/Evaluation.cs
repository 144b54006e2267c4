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
    /// The scores of a baseline that ignores its inputs, on the same rows, by metric name. It predicts the most frequent training class
    /// (for log loss, the class frequencies) or the training mean. Empty if no baseline was scored.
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

    /// <summary>If the rows come from several dataset versions: the scores per version and, for warm-started training, on the old and the new rows.</summary>
    [Id(7)]
    public IReadOnlyList<EvaluationPart> Parts { get; init; } = [];

    /// <summary>The recall per true class of the version from which training was warm-started; empty if there was no such version or there are no classes.</summary>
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
