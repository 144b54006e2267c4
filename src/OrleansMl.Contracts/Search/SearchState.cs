using System.Collections.ObjectModel;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Search;

/// <summary>What a search has found so far; in the end, its result.</summary>
public sealed record SearchState
{
    /// <summary>What it learns from.</summary>
    public required DatasetVersionId Dataset { get; init; }

    /// <summary>The join of that dataset with the feature views, on which trials train; null without features.</summary>
    public DatasetVersionId? TrainingSet { get; init; }

    /// <summary>The date column by which the search chose to validate, because the target is autocorrelated; else null.</summary>
    public string? DetectedTime { get; init; }

    /// <summary>The version's scores on the test split, which no trial saw; null if the dataset has none.</summary>
    public Evaluation? Test { get; init; }

    /// <summary>The model that the best is registered under.</summary>
    public required string Model { get; init; }

    /// <summary>What is to be good, the first one first.</summary>
    public required IReadOnlyList<string> Metrics { get; init; }

    /// <summary>Parts that a trial answers in the end.</summary>
    public required int Folds { get; init; }

    /// <summary>Rows that models may learn from.</summary>
    public long Rows { get; init; }

    /// <summary>Whether numbers are predicted, and not classes.</summary>
    public bool HasNumbers { get; init; }

    /// <summary>Trials at a time.</summary>
    public required int Parallel { get; init; }

    /// <summary>By space, what was best on tables like this one in earlier searches, and is tried early.</summary>
    public IReadOnlyDictionary<
        string,
        IReadOnlyList<IReadOnlyDictionary<string, string>>
    > Past { get; init; } =
        new Dictionary<string, IReadOnlyList<IReadOnlyDictionary<string, string>>>();

    /// <summary>By their numbers.</summary>
    public IReadOnlyList<SearchTrial> Trials { get; init; } = [];

    /// <summary>Seconds that it has worked.</summary>
    public double Seconds { get; init; }

    /// <summary>The trials that became the model, and how much each counts.</summary>
    public IReadOnlyDictionary<int, int> Chosen { get; init; } = new Dictionary<int, int>();

    /// <summary>The configuration that was chosen: it trains as it is.</summary>
    public string Configuration { get; init; } = "";

    /// <summary>The run that trained it.</summary>
    public string? Run { get; init; }

    /// <summary>The version that it registered.</summary>
    public ModelVersionId? Version { get; init; }

    /// <summary>That version's scores on rows that it hadn't learnt.</summary>
    public IReadOnlyDictionary<string, double> Scores { get; init; } =
        new Dictionary<string, double>();

    /// <summary>How far they lie apart over the parts.</summary>
    public IReadOnlyDictionary<string, double> Spread { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The 95% confidence intervals of <see cref="Scores"/>, by metric name.</summary>
    public IReadOnlyDictionary<string, ConfidenceInterval> ConfidenceIntervals
    {
        get => field ?? ReadOnlyDictionary<string, ConfidenceInterval>.Empty;
        init;
    }

    /// <summary>The dependence between rows that the intervals allow for; null without intervals.</summary>
    public string? IntervalMethod { get; init; }

    /// <summary>What constant answers reach.</summary>
    public IReadOnlyDictionary<string, double> Baseline { get; init; } =
        new Dictionary<string, double>();

    /// <summary>What people should know.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The findings of the leakage and sanity checks of the final model; null until it is trained.</summary>
    public IReadOnlyList<Training.TrainingWarning>? Warnings { get; init; }

    /// <summary>Whether trials are validated on rows later than their training rows.</summary>
    public bool IsValidatedByTime { get; init; }
}
