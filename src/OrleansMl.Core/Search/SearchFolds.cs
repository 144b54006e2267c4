using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration.Kinds;

namespace OrleansMl.Core.Search;

/// <summary>Chooses and writes the cross-validation of a search.</summary>
internal static class SearchFolds
{
    /// <summary>Below this many rows, ten folds are used.</summary>
    private const long FewRows = 1_000;

    /// <summary>From this many rows, one fold of five is enough to compare trials.</summary>
    private const long ManyRows = 20_000;

    /// <summary>With more rows than this per second of budget, time is better spent on trials than on folds.</summary>
    private const double RowsPerSecond = 100;

    /// <summary>If five folds of quick trees take more of the budget than this, as with many classes, one fold is used.</summary>
    private const double MaxQuickTrialFraction = 0.15;

    /// <summary>With fewer rows outside the most frequent class, a single fold has too few of them to compare trials.</summary>
    private const long FewMinorityRows = 50;

    /// <summary>A group with more of the rows than this fills over a quarter of one fold of five, so that fold is not representative.</summary>
    private const double LargeGroupFraction = 0.05;

    /// <summary>Up to this budget, even small tables get five folds.</summary>
    private static readonly TimeSpan ShortBudget = TimeSpan.FromMinutes(1);

    /// <summary>Chooses the folds for a dataset, a budget and the search's time and group columns.</summary>
    /// <param name="document">The search.</param>
    /// <param name="cost">The cost of the default models, which a short budget saves folds for; null if the models are others.</param>
    /// <param name="target">The column to predict, whose rare classes and missing values limit the folds; null to ignore it and the group sizes.</param>
    /// <param name="impliedTime">The column by which the trials' own configuration orders the folds.</param>
    public static CrossValidationConfig For(
        SearchDocument document,
        DatasetManifest dataset,
        TableCost? cost = null,
        string? target = null,
        string? impliedTime = null
    )
    {
        var targets = StatisticsOf(dataset, target);
        var rows = CountLabeledRows(dataset, target);
        var time = document.Time ?? dataset.Splits.Time ?? impliedTime;
        var group = document.Group ?? dataset.Splits.Group;
        var isLarge =
            rows
            >= Math.Max(FewRows, Math.Min(ManyRows, RowsPerSecond * document.Budget.TotalSeconds));
        if (cost is not null && rows >= FewRows)
        {
            var quickTrial = 5 * ModelFamilies.QuickIterations * cost.IterationSeconds;
            isLarge |=
                quickTrial > MaxQuickTrialFraction * TableCost.NominalSeconds(document.Budget);
        }

        var isShort = cost is not null && document.Budget <= ShortBudget;
        var wanted = (isLarge, time, rows) switch
        {
            (true, _, _) => 5,
            (_, not null, _) => 9,
            (_, _, < FewRows) when !isShort => 10,
            _ => 5,
        };

        var values = (group ?? time) is { } column ? CountValues(dataset, column) : null;
        if (values is { } all)
        {
            // Entire groups or periods may be unlabeled, such as the latest month. The statistics cannot tell, so assume it.
            var share =
                targets.Sum(split => split.Missing)
                / (double)Math.Max(1, DefaultSpaces.CountTrainingRows(dataset));
            values = all - Math.Min(all / 2, (int)Math.Ceiling(all * share));
        }

        // Folds by time need one more block, which is only trained on.
        var possible = Math.Min(rows / 4, values - (time is null ? 0 : 1) ?? wanted);
        var folds = (int)Math.Clamp(possible, 2, wanted);

        // The earliest folds train on too few rows to represent the final model.
        int? tried = time is null ? null : (folds + 1) / 2;
        var needsAllFolds =
            CountMinorityRows(dataset, target) < FewMinorityRows
            || (target is not null && time is null && HasLargeGroup(StatisticsOf(dataset, group)));
        return new CrossValidationConfig
        {
            Folds = folds,
            Tried = isLarge && !needsAllFolds ? 1 : tried,
            Time = document.Time,
            Group = document.Group,
        };
    }

    /// <summary>Writes a cross-validation as YAML.</summary>
    public static string Write(CrossValidationConfig config)
    {
        List<string> keys = [$"folds: {config.Folds}"];
        if (config.Tried is { } tried)
            keys.Add($"tried: {tried}");
        if (config.Time is { } time)
            keys.Add($"time: {Quote(time)}");
        if (config.Group is { } group)
            keys.Add($"group: {Quote(group)}");
        if (config.MaxRows is { } rows)
            keys.Add($"max_rows: {rows}");
        return $"{{ {string.Join(", ", keys)} }}";
    }

    /// <summary>Writes a string as a YAML scalar.</summary>
    public static string Quote(string text) =>
        DocumentWriter.Flow(new ScalarNode(1, 1, text, Quoted: true));

    /// <summary>Counts the rows outside the test split that have a value in the target column.</summary>
    public static long CountLabeledRows(DatasetManifest dataset, string? target) =>
        DefaultSpaces.CountTrainingRows(dataset)
        - StatisticsOf(dataset, target).Sum(split => split.Missing);

    /// <summary>Counts a column's distinct values outside the test split; null if the statistics do not list them all.</summary>
    public static int? CountValues(DatasetManifest dataset, string column)
    {
        var splits = StatisticsOf(dataset, column);
        var count = splits
            .SelectMany(split => split.Values)
            .DistinctBy(value => value.Value)
            .Count();
        return count == 0 || splits.Exists(split => split.ValuesTruncated) ? null : count;
    }

    /// <summary>Counts the rows outside the test split and outside a column's most frequent value; null if it has only one.</summary>
    public static long? CountMinorityRows(DatasetManifest dataset, string? target)
    {
        var classes = StatisticsOf(dataset, target)
            .SelectMany(split => split.Values)
            .GroupBy(value => value.Value, (_, values) => values.Sum(value => value.Count))
            .ToList();
        return classes.Count > 1 ? classes.Sum() - classes.Max() : null;
    }

    // The largest group always goes to the first fold, which is the only one that a quick search scores.
    private static bool HasLargeGroup(List<ColumnStatistics> group) =>
        group
            .SelectMany(split => split.Values)
            .GroupBy(value => value.Value, (_, values) => values.Sum(value => value.Count))
            .Any(rows => rows > LargeGroupFraction * group.Sum(split => split.Count));

    /// <summary>Returns a column's statistics in each split except the test split.</summary>
    private static List<ColumnStatistics> StatisticsOf(DatasetManifest dataset, string? column) =>
        [
            .. dataset
                .Statistics.Where(split => split.Split != "test")
                .SelectMany(split => split.Columns)
                .Where(statistics => statistics.Column == column),
        ];
}
