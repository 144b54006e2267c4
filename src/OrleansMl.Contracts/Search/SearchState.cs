using System.Collections.ObjectModel;
using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Search;

/// <summary>The progress of a hyperparameter search, and its result once it ends.</summary>
public sealed record SearchState
{
    /// <summary>The dataset version to train on.</summary>
    public required DatasetVersionId Dataset { get; init; }

    /// <summary>
    /// The dataset that the trials train on. It is the original dataset plus the features joined from feature views. <c>TrainingSet</c>
    /// is null if the search uses no feature views.
    /// </summary>
    public DatasetVersionId? TrainingSet { get; init; }

    /// <summary>The model version that every trial and the final run fine-tune. Null if the search trains from scratch.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelVersionId? StartVersion { get; init; }

    /// <summary>
    /// The date column that the search chose for time-based validation. The search chooses one when it finds that the target is
    /// autocorrelated over time. The
    /// value is null if the search did not choose a date column.
    /// </summary>
    public string? DetectedTime { get; init; }

    /// <summary>The final model's scores on the test split, which no trial has seen. The test scores are null if the dataset has no test split.</summary>
    public Evaluation? Test { get; init; }

    /// <summary>The model name under which the best result is registered.</summary>
    public required string Model { get; init; }

    /// <summary>The metrics to optimize, the primary metric first.</summary>
    public required IReadOnlyList<string> Metrics { get; init; }

    /// <summary>The number of cross-validation folds on which a complete trial is evaluated.</summary>
    public required int Folds { get; init; }

    /// <summary>The number of rows available for training.</summary>
    public long Rows { get; init; }

    /// <summary>Whether the task is regression rather than classification.</summary>
    public bool HasNumbers { get; init; }

    /// <summary>The number of concurrent trials.</summary>
    public required int Parallel { get; init; }

    /// <summary>
    /// The best configurations of earlier searches on similar datasets, grouped by search space. A new search uses them for its first
    /// trials.
    /// </summary>
    public IReadOnlyDictionary<
        string,
        IReadOnlyList<IReadOnlyDictionary<string, string>>
    > Past { get; init; } =
        new Dictionary<string, IReadOnlyList<IReadOnlyDictionary<string, string>>>();

    /// <summary>The revision of the defaults that the trials use. An unfinished search starts again if an upgrade has changed the defaults.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int DefaultsRevision { get; init; }

    /// <summary>Whether inferred inputs read integer IDs as numbers instead of categories, because the model's callers already send them as numbers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsNumericIds { get; init; }

    /// <summary>
    /// The model families, such as <c>network</c>, that an automatic search did not manage to score in any trial. The list is filled in
    /// when the trials end.
    /// </summary>
    public IReadOnlyList<string> UntriedFamilies { get; init; } = [];

    /// <summary>
    /// The estimated time budget, in seconds, that the search would need to try the <see cref="UntriedFamilies"/> too. Set only if the
    /// search ran out of time before it tried every model family.
    /// </summary>
    public long? SuggestedBudgetSeconds { get; init; }

    /// <summary>The trials, ordered by number.</summary>
    public IReadOnlyList<SearchTrial> Trials { get; init; } = [];

    /// <summary>The seconds spent on the search.</summary>
    public double Seconds { get; init; }

    /// <summary>The trials that form the final model, as a map from each trial's number to its weight in the ensemble.</summary>
    public IReadOnlyDictionary<int, int> Chosen { get; init; } = new Dictionary<int, int>();

    /// <summary>The training configuration that the search chose. You can submit the chosen configuration as a training run without editing it.</summary>
    public string Configuration { get; init; } = "";

    /// <summary>The run that trained the chosen configuration.</summary>
    public string? Run { get; init; }

    /// <summary>The model version that the search's final training run registered.</summary>
    public ModelVersionId? Version { get; init; }

    /// <summary>The registered version's scores on held-out rows.</summary>
    public IReadOnlyDictionary<string, double> Scores { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The number of rows on which <see cref="Scores"/> were computed, or null if that number is unknown.</summary>
    public long? ScoredRows { get; init; }

    /// <summary>The standard deviation of each score across the cross-validation folds.</summary>
    public IReadOnlyDictionary<string, double> Spread { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The 95% confidence intervals of <see cref="Scores"/>, by metric name.</summary>
    public IReadOnlyDictionary<string, ConfidenceInterval> ConfidenceIntervals
    {
        get => field ?? ReadOnlyDictionary<string, ConfidenceInterval>.Empty;
        init;
    }

    /// <summary>
    /// A short description of how the confidence intervals account for correlation between rows. Null if the scores have no confidence
    /// intervals.
    /// </summary>
    public string? IntervalMethod { get; init; }

    /// <summary>The scores of a baseline that predicts a constant.</summary>
    public IReadOnlyDictionary<string, double> Baseline { get; init; } =
        new Dictionary<string, double>();

    /// <summary>Notes about the search.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>
    /// The warnings about the search itself. Once the final model is trained, any warnings from its leakage and sanity checks are added.
    /// </summary>
    public IReadOnlyList<Training.TrainingWarning>? Warnings { get; init; }

    /// <summary>Whether each trial is validated on rows that are later in time than its training rows.</summary>
    public bool IsValidatedByTime { get; init; }

    /// <summary>The pretrained encoders that the trials and the final run use; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PinnedEncoder>? Encoders { get; init; }

    /// <summary>The most rows that a trial uses, if the trials run on a sample of the <see cref="Rows"/>; otherwise null. The final model trains on all rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? SampleRows { get; init; }

    /// <summary>Whether an automatic search leaves out tree models, because trees on all rows would exceed a worker's memory.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTooLargeForTrees { get; init; }

    // For the rolling upgrade only: without these flags, a silo of the previous release would plan with its oldest defaults.
    [JsonInclude]
    internal bool IsAnytime
    {
        get => field || DefaultsRevision > 0;
        init;
    }

    [JsonInclude]
    internal bool UsesTextVocabulary
    {
        get => field || DefaultsRevision > 0;
        init;
    }
}
