using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Configuration.Times;

/// <summary>
/// Decides what a model may read of a time that orders or joins its rows. Every request is later than every training row, so a model that
/// reads the time itself treats all requests like its newest rows. A cycle that the rows cover only once is that time in disguise.
/// </summary>
internal static class OrderingTimes
{
    /// <summary>Twice, with some tolerance for rows that begin late in the first period and end early in the second.</summary>
    private const double MinRepetitions = 1.8;

    /// <summary>This fraction of the rows at either end may have placeholders, such as 1970-01-01, which say nothing about the span.</summary>
    private const double StrayFraction = 0.01;

    private static readonly (DateCycle Cycle, long Length)[] Lengths =
    [
        (DateCycle.Month, 365 * DateTransform.Day),
        (DateCycle.Weekday, 7 * DateTransform.Day),
        (DateCycle.Hour, DateTransform.Day),
    ];

    /// <summary>Returns the cycles that the training rows cover repeatedly; null if the date column neither orders nor joins them.</summary>
    public static IReadOnlyList<DateCycle>? FindCycles(
        string column,
        TrainingConfig config,
        DatasetManifest dataset
    )
    {
        string?[] times = [config.Time, config.CrossValidation?.Time, dataset.Splits.Time];
        if (!times.Contains(column))
            return null;

        var train = dataset
            .Statistics.Where(split => split.Split == "train")
            .SelectMany(split => split.Columns)
            .FirstOrDefault(each => each.Column == column);
        var span = train is null ? 0 : SpanOf(train);
        return
        [
            .. Lengths
                .Where(each => span >= MinRepetitions * each.Length)
                .Select(each => each.Cycle),
        ];
    }

    /// <summary>Returns the column <c>time</c> if only the configuration orders the rows, because the dataset's split ignores time.</summary>
    public static string? FindForFolds(TrainingConfig config, DatasetManifest dataset) =>
        config is { Time: { } time, Task: null, HasCurrentDefaults: true }
        && dataset.Splits.Time is null
        && SplitColumns.FindTimeProblem(dataset.Schema, time) is null
            ? time
            : null;

    private static double SpanOf(ColumnStatistics times)
    {
        return (Quantile(1 - StrayFraction) ?? times.Maximum)
                - (Quantile(StrayFraction) ?? times.Minimum)
            ?? 0;

        double? Quantile(double fraction) =>
            times.Quantiles.FirstOrDefault(point => point.Rank >= fraction * times.Count)?.Value;
    }
}
