using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets.Origins;

namespace OrleansMl.Core.Datasets.Outcomes;

/// <summary>Recognizes the datasets that continuous training writes, and the columns that it adds to them.</summary>
public static class OutcomeSource
{
    public const string IdColumn = "prediction_id";
    public const string RowColumn = "prediction_row";
    public const string TimeColumn = "predicted_at";
    public const string KnownAtColumn = "outcome_known_at";
    public const string WeightColumn = "outcome_weight";
    public const string ScoresColumn = "outcome_scores";
    public const string CauseColumn = "held_cause";

    private const string Prefix = DatasetSources.Outcomes;

    public static IReadOnlyList<string> Columns { get; } =
    [
        IdColumn,
        RowColumn,
        TimeColumn,
        KnownAtColumn,
        WeightColumn,
        ScoresColumn,
        CauseColumn,
        RetrainingPolicy.RuleColumn,
    ];

    /// <summary>Returns the source of each version of a model's datasets.</summary>
    public static string Of(string model) => Prefix + model;

    /// <summary>Returns the columns that describe a row's prediction, and so are no inputs; none for other datasets.</summary>
    public static IReadOnlyList<string> FindColumns(DatasetManifest dataset) =>
        dataset.Source?.StartsWith(Prefix, StringComparison.Ordinal) == true ? Columns : [];

    /// <summary>Returns whether any row has a weight in <see cref="WeightColumn"/>. The others count once.</summary>
    public static bool HasWeights(DatasetManifest dataset) =>
        FindColumns(dataset).Count > 0
        && dataset.Statistics.Any(split =>
            split.Columns.Any(column => column is { Column: WeightColumn, Count: > 0 })
        );
}
