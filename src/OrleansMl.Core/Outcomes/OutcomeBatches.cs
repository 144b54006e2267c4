using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Outcomes;

/// <summary>Builds the rows of the datasets that continuous training writes.</summary>
public static class OutcomeBatches
{
    /// <summary>Converts predictions with outcomes. An integer column that gets a fraction becomes a number column.</summary>
    /// <param name="dataset">The rows so far, whose mean weight a request without one gets.</param>
    public static (IReadOnlyList<DatasetColumn> Schema, DatasetBatch Batch) Of(
        IReadOnlyList<OutcomeRow> rows,
        DatasetManifest dataset,
        RetrainedTask task
    )
    {
        var inputs = ServedRows.ReadColumns([.. rows.Select(row => row.Prediction.Inputs!)]);
        var trained = task.Inputs.Concat(task.Weights).Append(task.Label).ToHashSet();
        List<DatasetColumn> schema = [];
        List<ColumnBatch> columns = [];
        foreach (var column in dataset.Schema)
        {
            if (column.Name == OutcomeColumns.Scores.Name)
            {
                schema.Add(column);
                columns.Add(ToScoreColumn(rows));
                continue;
            }

            List<string?> cells = [.. rows.Select(ReaderOf(column.Name))];
            var isWidened =
                column.Kind is ColumnKind.Integer
                && trained.Contains(column.Name)
                && !(task.IsClassifier && column.Name == task.Label)
                && cells.Exists(cell =>
                    ValueText.ToNumber(cell ?? "") is { } number && !double.IsInteger(number)
                );
            schema.Add(
                isWidened ? column with { Kind = ColumnKind.Number }
                : column is { Kind: ColumnKind.Vector, Shape: [] }
                    ? column with
                    {
                        Shape = [MeasureVector(cells)],
                    }
                : column
            );
            columns.Add(ToColumn(schema[^1], cells));
        }

        byte[] splits = [.. rows.Select(row => SplitOf(row.Identity))];
        return (schema, new DatasetBatch(rows.Count, splits, columns));

        Func<OutcomeRow, int, string?> ReaderOf(string name)
        {
            if (name == OutcomeColumns.Id.Name)
                return (row, _) => row.Prediction.Id;
            if (name == OutcomeColumns.Row.Name)
                return (row, _) => row.Prediction.Row.ToString(CultureInfo.InvariantCulture);
            if (name == OutcomeColumns.Time.Name)
                return (row, _) =>
                    DatasetDates.Format(DatasetDates.Of(row.Prediction.At.UtcDateTime));
            if (name == OutcomeColumns.KnownAt.Name)
                return (row, _) =>
                    row.KnownAt is { } at
                        ? DatasetDates.Format(DatasetDates.Of(at.UtcDateTime))
                        : null;
            if (name == OutcomeColumns.Weight.Name)
                return (row, _) =>
                    row.Weight == 1 ? null : row.Weight.ToString("R", CultureInfo.InvariantCulture);
            if (name == task.Label)
                return (row, _) => task.SpellLabel(row);

            var omitted = task.Weights.Contains(name) ? FindMean(dataset, name) : null;
            var served = inputs.GetValueOrDefault(name);
            return (_, index) => served?[index] ?? omitted;
        }
    }

    /// <summary>
    /// Checks whether a prediction may be learned before it is mature. The others, a fixed fifth, are the validation and test rows. Once
    /// mature, they can judge the versions that learned their neighbors.
    /// </summary>
    public static bool IsLearnedYoung((string Id, long Row) prediction) =>
        SplitOf(prediction) == DatasetSplits.Train;

    /// <summary>Returns rows with other columns. Those that they lack are missing.</summary>
    public static DatasetBatch Project(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> from,
        IReadOnlyList<DatasetColumn> to
    )
    {
        var sources = from.Zip(batch.Columns).ToDictionary(each => each.First.Name);
        return new DatasetBatch(batch.Rows, batch.Splits, [.. to.Select(Convert)]);

        ColumnBatch Convert(DatasetColumn column)
        {
            var isKnown = sources.TryGetValue(column.Name, out var source);
            if (
                isKnown
                && source.First.Kind == column.Kind
                && source.First.Shape.SequenceEqual(column.Shape)
            )
                return source.Second;

            var isReadable = isKnown && source.First.Shape.Count == 0;
            return ToColumn(
                column,
                [
                    .. Enumerable
                        .Range(0, batch.Rows)
                        .Select(row =>
                            isReadable ? RowId.TextOf(source.First, source.Second, row) : null
                        ),
                ]
            );
        }
    }

    /// <summary>Returns rows with some cells of one column replaced.</summary>
    /// <param name="replace">Gets a row's position and its cell, and returns the new cell.</param>
    public static DatasetBatch Replace(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema,
        string name,
        Func<int, string?, string?> replace
    )
    {
        var place = OutcomeColumns.IndexOf(schema, name);
        var columns = batch.Columns.ToArray();
        List<string?> cells =
        [
            .. Enumerable
                .Range(0, batch.Rows)
                .Select(row => replace(row, RowId.TextOf(schema[place], columns[place], row))),
        ];
        columns[place] = ToColumn(schema[place], cells);
        return batch with { Columns = columns };
    }

    private static byte SplitOf((string Id, long Row) prediction) =>
        new SplitAssigner(new SplitPolicy()).Assign(
            SplitMix64.Hash(KeyHash.Of(prediction.Id) + (ulong)prediction.Row),
            ""
        );

    private static string? FindMean(DatasetManifest dataset, string name) =>
        dataset
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Column == name)
            .MaxBy(column => column.Count)
            ?.Mean?.ToString("R", CultureInfo.InvariantCulture);

    private static ColumnBatch ToColumn(DatasetColumn column, List<string?> cells)
    {
        if (column.Kind is ColumnKind.Vector)
            return new()
            {
                Vectors = [.. cells.SelectMany(cell => ToVector(cell, column.Shape[0]))],
            };

        var values = ColumnBatch.Of(column.Kind, cells.Count);
        foreach (var (row, cell) in cells.Index())
        {
            if (cell is null || !TrySet(column, values, row, cell))
                values.SetMissing(row);
        }

        return values;
    }

    // A model without training rows declares no length.
    private static int MeasureVector(List<string?> cells) =>
        (cells.Find(cell => cell is not null)?.Count(letter => letter == ',') ?? 0) + 1;

    // A join gives an unknown key zeros too.
    private static float[] ToVector(string? cell, int length) =>
        cell is ['[', ..]
        && JsonSerializer.Deserialize<float?[]>(cell) is { } elements
        && elements.Length == length
            ? Array.ConvertAll(elements, element => element ?? float.NaN)
            : new float[length];

    private static bool TrySet(DatasetColumn column, ColumnBatch values, int row, string cell)
    {
        switch (column.Kind)
        {
            case ColumnKind.Text:
                values.Texts![row] = cell;
                return true;
            case ColumnKind.Date:
                return DatasetDates.TryParse(cell, out values.Integers![row]);
            case ColumnKind.Integer
                when long.TryParse(cell, CultureInfo.InvariantCulture, out values.Integers![row]):
                return true;
        }

        var word = column.TruthWords.ToList().IndexOf(cell);
        var flag = word >= 0 ? word == 1 : BooleanText.Read(cell);
        if (
            (
                ValueText.ToNumber(cell)
                ?? (
                    flag is null ? null
                    : flag.Value ? 1
                    : 0
                )
            )
            is not { } number
        )
            return false;

        if (column.Kind is ColumnKind.Number)
            values.Numbers![row] = number;
        else if (column.Kind is ColumnKind.Integer)
            values.Integers![row] = (long)number;
        else
            values.Booleans![row] = number == 1;
        return column.Kind switch
        {
            ColumnKind.Integer => double.IsInteger(number) && Math.Abs(number) < long.MaxValue,
            ColumnKind.Boolean => number is 0 or 1,
            _ => true,
        };
    }

    /// <summary>Returns the column of some outcomes' scores.</summary>
    public static ColumnBatch ToScoreColumn(IReadOnlyList<OutcomeRow> outcomes)
    {
        var column = new float[outcomes.Count * RowScores.Length];
        foreach (var (row, outcome) in outcomes.Index())
            outcome.Scores.Span.CopyTo(column.AsSpan(row * RowScores.Length));
        return new() { Vectors = column };
    }
}
