using System.Collections.ObjectModel;

namespace OrleansMl.Contracts.Training;

/// <summary>A model's scores on one split.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.Evaluation")]
public sealed record Evaluation
{
    /// <summary>The split on which the model was scored, such as <c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    [Id(0)]
    public required string Split { get; init; }

    /// <summary>The number of rows on which the metrics were computed.</summary>
    [Id(1)]
    public required long Examples { get; init; }

    /// <summary>The metric values, by name.</summary>
    [Id(2)]
    public required IReadOnlyDictionary<string, double> Metrics { get; init; }

    /// <summary>Class labels, in the order of the confusion matrix.</summary>
    [Id(3)]
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>The confusion matrix, with one row per true class and one column per predicted class.</summary>
    [Id(4)]
    public IReadOnlyList<IReadOnlyList<long>> ConfusionMatrix { get; init; } = [];

    /// <summary>
    /// The scores of a baseline model that ignores its inputs, keyed by metric name. The baseline is scored on the same rows as the
    /// trained model. A regression baseline predicts the mean of the training targets. A classification baseline predicts the most
    /// frequent training class. Its probabilities are the class frequencies. The baseline scores are empty if no baseline was evaluated.
    /// A federated job cannot see its training rows, so its baseline is fitted to the evaluated rows.
    /// </summary>
    [Id(5)]
    public IReadOnlyDictionary<string, double> Baseline { get; init; } =
        new Dictionary<string, double>();

    /// <summary>
    /// Whether the model is significantly better than its baseline, by output name. For regression, the significance test compares
    /// squared errors. For classification, it normally compares accuracy. If the classes are imbalanced or the output has a decision
    /// threshold, the test compares ROC AUC instead. If the classes are weighted, the test compares mean recall. In online training, it
    /// compares accuracy or absolute errors. <c>BeatsBaseline</c> is empty if no baseline was evaluated.
    /// </summary>
    [Id(6)]
    public IReadOnlyDictionary<string, bool> BeatsBaseline { get; init; } =
        new Dictionary<string, bool>();

    /// <summary>
    /// Separate scores for older and newer rows, if the dataset grew over several versions. Rows are grouped by the version that added
    /// them. If the run warm-started from an earlier model, there are also two combined scores. One covers the dataset versions that the
    /// earlier model had seen, and the other covers the later versions.
    /// </summary>
    [Id(7)]
    public IReadOnlyList<EvaluationPart> Parts { get; init; } = [];

    /// <summary>
    /// The per-class recall of the model version that this run was warm-started from. <c>RecallBefore</c> is empty for regression, and for
    /// runs without a warm start.
    /// </summary>
    [Id(8)]
    public IReadOnlyDictionary<string, double> RecallBefore { get; init; } =
        new Dictionary<string, double>();

    /// <summary>
    /// Separates old rows from new rows when a run warm-starts from an earlier model. The value is the last dataset version that the
    /// earlier model was trained on. Rows added after that version count as new. Null if the run had no warm start, or if the earlier
    /// model was trained on another dataset.
    /// </summary>
    [Id(9)]
    public int? Since { get; init; }

    /// <summary>
    /// The standard deviation of each metric across the cross-validation folds. With cross-validation, <see cref="Metrics"/> holds the
    /// means across the folds.
    /// </summary>
    [Id(10)]
    public IReadOnlyDictionary<string, double> Spread { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The 95% confidence intervals of the main metrics, by metric name. No confidence intervals are computed for the training split.</summary>
    [Id(11)]
    public IReadOnlyDictionary<string, ConfidenceInterval> ConfidenceIntervals
    {
        get => field ?? ReadOnlyDictionary<string, ConfidenceInterval>.Empty;
        init;
    }

    /// <summary>
    /// A short description of how the confidence intervals were computed, such as <c>assume independent rows</c>. It says whether they
    /// account for correlation between rows. Null if the evaluation has no confidence intervals.
    /// </summary>
    [Id(12)]
    public string? IntervalMethod { get; init; }

    /// <summary>
    /// A summary of each output, keyed by its name. The summary describes the baseline and how the model's predictions are distributed.
    /// Empty if training recorded no summaries.
    /// </summary>
    [Id(13)]
    public IReadOnlyDictionary<string, OutputSummary> Outputs
    {
        get => field ?? ReadOnlyDictionary<string, OutputSummary>.Empty;
        init;
    }

    /// <summary>
    /// The column that assigns rows to groups, such as a customer ID, or null if the rows are not grouped. When the model version is
    /// evaluated again, its confidence intervals take these groups into account.
    /// </summary>
    [Id(14)]
    public string? GroupColumn { get; init; }

    /// <summary>
    /// The column that holds each row's time, or null if there is none. When the model version is evaluated again, its confidence
    /// intervals take these times into account.
    /// </summary>
    [Id(15)]
    public string? TimeColumn { get; init; }

    /// <summary>A forecast's scores at each step of its horizon; null for other models.</summary>
    [Id(16)]
    public IReadOnlyList<StepScore>? Steps { get; init; }
}
