using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Leakage;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Outcomes.Leaks;

/// <summary>An even sample of a table's rows in the order of their times, with the inputs that could give the label away.</summary>
public sealed class InputSample
{
    private const int MaxRows = 20_000;
    private const int MinRows = 1_000;
    private const int MaxCells = 2_000_000;

    /// <param name="inputs">The columns that the model reads.</param>
    /// <param name="labels">Supplies the default outcome; null if the table's labels are complete as they are.</param>
    /// <param name="read">Streams some columns of all rows, and may block.</param>
    public InputSample(
        TrainingConfig config,
        DatasetManifest table,
        IEnumerable<string> inputs,
        MatureLabels? labels,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        var output = config.Outputs[0];
        var time = MatureLabels.TimeOf(config, table);

        // The cluster computes the features, and a request's time is what it is.
        List<DatasetColumn> candidates =
        [
            .. table
                .Schema.IntersectBy(
                    inputs.Except([.. config.TrustInputs, time, table.Splits.Group]),
                    column => column.Name
                )
                .Where(column => column.Feature is null && OutcomeColumns.IsScalar(column)),
        ];
        List<DatasetColumn> columns =
        [
            table.Schema.First(column => column.Name == output.Column),
            .. candidates,
            .. table.Schema.Where(column => column.Name == time && time != output.Column),
        ];
        var size = Math.Clamp(MaxCells / columns.Count, MinRows, MaxRows);
        Stride = Math.Max(1, (double)table.Rows / size);

        var rows = candidates.Count == 0 ? [] : Read(columns, labels, read);
        if (columns[^1].Name == time)
            rows = [.. rows.OrderBy(row => row[^1])];

        var byHasLabel = rows.ToLookup(row => !double.IsNaN(row[0]));
        double[] truths = [.. byHasLabel[true].Select(row => row[0])];

        // A regression on two values leaks in the same ways as a classification.
        HasClasses = output.Type is not FeatureType.Number || truths.Distinct().Take(3).Count() < 3;
        var outcomes = HasClasses
            ? truths
            : RankStatistics.Ranks(truths, Enumerable.Range(0, truths.Length));
        Inputs =
        [
            .. candidates.Select(
                (column, place) =>
                    new InputValues(
                        column,
                        [.. byHasLabel[true].Select(row => row[place + 1])],
                        [.. byHasLabel[false].Select(row => row[place + 1])],
                        outcomes,
                        HasClasses
                    )
            ),
        ];
    }

    /// <summary>How many rows of the table each sampled one stands for.</summary>
    internal double Stride { get; }

    internal bool HasClasses { get; }

    internal IReadOnlyList<InputValues> Inputs { get; }

    private List<double[]> Read(
        List<DatasetColumn> columns,
        MatureLabels? labels,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        List<double[]> rows = [];
        var position = 0UL;
        foreach (var batch in read(columns.ConvertAll(column => column.Name)))
        {
            var completed = labels is { HasDefault: true }
                ? labels.ChangeLabels(batch, columns)
                : batch;
            for (var row = 0; row < batch.Rows; row++)
            {
                if (SplitMix64.ToUnit(SplitMix64.Hash(position++)) * Stride >= 1)
                    continue;

                double[] cells =
                [
                    .. batch.Columns.Select(column => InputValues.Encode(column, row)),
                ];
                if (double.IsNaN(cells[0]))
                    cells[0] = InputValues.Encode(completed.Columns[0], row);
                rows.Add(cells);
            }
        }

        return rows;
    }
}
