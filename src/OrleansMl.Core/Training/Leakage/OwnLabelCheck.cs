using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>
/// Finds features of feature views whose window contains the row's own label. Among many other labels, the row's own is too diluted
/// to determine the target. It still shows in each key's first row, where the window holds nothing else, and in the feature's change
/// from one row of a key to the next.
/// </summary>
internal static class OwnLabelCheck
{
    private const int MinChanges = 50;

    /// <summary>If one label enters a window as another leaves, the change has a correlation of 0.71 with the one that entered.</summary>
    private const double MinCorrelation = 0.5;

    /// <summary>An ordinary predictive feature correlates with the target more strongly than its changes do.</summary>
    private const double MinRatioToLevel = 1.5;

    public static IEnumerable<TrainingWarning> Run(CheckedData data)
    {
        DatasetColumn[] features =
        [
            .. data.Inputs.Where(input =>
                input
                    is {
                        Feature.Keys.Count: > 0,
                        Kind: not (ColumnKind.Image or ColumnKind.Vector or ColumnKind.Tensor)
                    }
                && input.Feature.Keys.All(key => data.Find(key) is not null)
            ),
        ];
        if (features.Length == 0 || data.RowTime is not { } time)
            return [];

        var sample = SampleEarliest(data, time, features);
        var targets = data.Targets.Select(head => new SampledTarget(data, sample, head)).ToList();
        return features
            .SelectMany(feature =>
                targets
                    .Select(target => Test(data, sample, feature, target))
                    .OfType<TrainingWarning>()
                    .Take(1)
            )
            .Take(TargetLeakageCheck.MaxWarnings);
    }

    /// <summary>Samples the earliest training rows, because a random sample would separate the consecutive rows of a key.</summary>
    private static RowSample SampleEarliest(
        CheckedData data,
        DatasetColumn time,
        DatasetColumn[] features
    )
    {
        var size = data.SampleRows(features);
        var place = 0L;
        var earliest = new PriorityQueue<long, double>();
        foreach (var batch in data.Read([time]))
        {
            for (var row = 0; row < batch.Rows; row++, place++)
            {
                var at = CellCodes.Read(batch.Columns[0], row, batch.Rows);
                if (data.IsHeldOut(batch.Splits[row]) || double.IsNaN(at))
                    continue;
                earliest.Enqueue(place, -at);
                if (earliest.Count > size)
                    earliest.Dequeue();
            }
        }

        var names = features
            .SelectMany(feature => feature.Feature!.Keys)
            .Concat(data.Targets.Select(target => target.Column));
        DatasetColumn[] columns =
        [
            .. features
                .Concat(names.Select(data.Column))
                .Concat(new[] { time, data.Group, data.SplitTime }.OfType<DatasetColumn>())
                .DistinctBy(column => column.Name),
        ];
        var chosen = earliest.UnorderedItems.Select(item => item.Element).ToHashSet();
        var sample = new RowSample(columns);
        place = 0;
        foreach (var batch in data.Read(columns))
        {
            for (var row = 0; row < batch.Rows; row++, place++)
            {
                if (chosen.Contains(place))
                    sample.Add(batch, row, weight: 1, inputHash: (ulong)place);
            }
        }
        return sample;
    }

    private static TrainingWarning? Test(
        CheckedData data,
        RowSample sample,
        DatasetColumn feature,
        SampledTarget target
    )
    {
        data.Pulse();
        var keys = feature.Feature!.Keys.Select(key => sample.Values(data.Column(key))).ToList();
        int[][] histories =
        [
            .. RankStatistics
                .Sort(sample.Values(data.RowTime!), target.Rows)
                .GroupBy(row =>
                    keys.Aggregate(0UL, (hash, key) => CellCodes.Combine(hash, key[row]))
                )
                .Select(history => history.ToArray()),
        ];
        var view = InputView.Of(feature, sample).First();
        if (
            (InFirstRows(view, target, histories) ?? InChanges(view, target, histories))
            is not { } evidence
        )
            return null;

        return new TrainingWarning
        {
            Code = TrainingWarningCodes.TargetLeakage,
            Column = feature.Name,
            Message =
                $"Possible target leakage: {view.Subject} appears to contain the row's own label. {evidence}. {TargetLeakageCheck.FeatureFix}",
        };
    }

    private static string? InFirstRows(InputView view, SampledTarget target, int[][] histories) =>
        TargetDependence.Find(view, target, [.. histories.Select(history => history[0])])
            is { } evidence
            ? $"In the earliest row of each entity key, the feature {evidence}"
            : null;

    private static string? InChanges(InputView view, SampledTarget target, int[][] histories)
    {
        if (
            !view.IsOrdered
            || (!target.IsNumber && target.Rows.DistinctBy(row => target.Values[row]).Count() > 2)
        )
            return null;

        var pairs = histories
            .SelectMany(history =>
                history.Zip(history.Skip(1), (previous, row) => (Previous: previous, Row: row))
            )
            .Where(pair => !double.IsNaN(view.Values[pair.Row] - view.Values[pair.Previous]))
            .ToList();
        if (pairs.Count < MinChanges)
            return null;

        double[] labels = [.. pairs.Select(pair => target.Values[pair.Row])];
        double[] previousLabels = [.. pairs.Select(pair => target.Values[pair.Previous])];
        double[] changes =
        [
            .. pairs.Select(pair => view.Values[pair.Row] - view.Values[pair.Previous]),
        ];
        var level = Correlation([.. pairs.Select(pair => view.Values[pair.Row])], labels);

        // The size of a mean's change depends on how full the window is, which ranks even out.
        foreach (
            var change in new[]
            {
                changes,
                RankStatistics.Ranks(changes, Enumerable.Range(0, changes.Length)),
            }
        )
        {
            // A correct window over autocorrelated labels follows the previous label more closely than the row's own.
            var own = Correlation(change, labels);
            if (
                own >= MinCorrelation
                && own >= MinRatioToLevel * level
                && own > Correlation(change, previousLabels)
            )
                return $"The change in the feature between consecutive rows of one entity has a correlation of {own:0.##} with the target '{target.Column.Name}' on {pairs.Count:N0} rows";
        }
        return null;
    }

    /// <summary>Returns the absolute Pearson correlation; 0 if either side is constant.</summary>
    private static double Correlation(double[] first, double[] second)
    {
        var firstMean = first.Average();
        var secondMean = second.Average();
        var product = 0.0;
        var firstSquares = 0.0;
        var secondSquares = 0.0;
        for (var i = 0; i < first.Length; i++)
        {
            var x = first[i] - firstMean;
            var y = second[i] - secondMean;
            product += x * y;
            firstSquares += x * x;
            secondSquares += y * y;
        }
        return firstSquares * secondSquares > 0
            ? Math.Abs(product) / Math.Sqrt(firstSquares * secondSquares)
            : 0;
    }
}
