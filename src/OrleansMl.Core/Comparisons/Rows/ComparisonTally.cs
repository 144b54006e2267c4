using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Features;
using OrleansMl.Core.Training.Validation;

namespace OrleansMl.Core.Comparisons.Rows;

/// <summary>Compares predictions with the ground truth in row order, so that the scores do not depend on who predicted them. Not thread-safe.</summary>
/// <param name="program">Computes the slices; null if there are none.</param>
internal sealed class ComparisonTally(
    ComparisonTally.RowReader readRows,
    ModelVersionSnapshot model,
    DatasetManifest dataset,
    List<ComparedSide> sides,
    IRowProgram? program,
    IReadOnlyList<string> slices
)
{
    private readonly OutputComparisonAccumulator[] _tallies =
    [
        .. sides[0].Outputs.Select(_ => new OutputComparisonAccumulator(slices)),
    ];

    // Predictions need no weights, so a hold-out dataset may lack them.
    private readonly string?[] _weights =
    [
        .. sides[0]
            .Outputs.Select(output =>
                dataset.Schema.FirstOrDefault(column => column.Name == output.SampleWeight)?.Name
            ),
    ];

    // They only restore the rows that were never reported, so the scores still compare with those of a training.
    private readonly string? _outcomeWeights = OutcomeSource.HasWeights(dataset)
        ? OutcomeSource.WeightColumn
        : null;

    private long _rows;

    /// <inheritdoc cref="IDatasetShards.ReadRows"/>
    public delegate IEnumerable<DatasetBatch> RowReader(
        string path,
        IReadOnlyList<DatasetColumn> columns,
        long skip,
        long take
    );

    /// <summary>The labels that are not scored.</summary>
    public IReadOnlyList<ImplausibleLabels> Implausible { get; init; } = [];

    /// <summary>The rows that only the baseline predicted.</summary>
    public long Unanswered { get; private set; }

    public long WithoutTruth { get; private set; }

    /// <summary>Returns the columns that slices can refer to.</summary>
    public static List<DatasetColumn> SliceColumns(DatasetManifest dataset) =>
        [.. dataset.Schema.Where(column => FeatureColumns.Holds(column.Kind))];

    /// <summary>Adds a range's rows, and returns the number of all rows so far. Blocks.</summary>
    /// <param name="rows">The rows that are compared. All indexes count from the start of the range.</param>
    /// <param name="predicted">The predictions of each version.</param>
    public long Add(
        string path,
        long skip,
        long count,
        int[] rows,
        IReadOnlyList<SidePredictions> predicted
    )
    {
        var columns = Read(path, skip, count);
        var parts = program?.Run(
            [.. SliceColumns(dataset).Select(column => columns[column.Name])],
            (int)count
        );
        var predictions = sides.Zip(predicted, (side, each) => side.Score(columns, each)).ToList();
        var outputs = sides[0].Outputs;
        foreach (var row in rows)
        {
            if (!outputs.Any(output => output.HasTruth(columns[output.Truth.Name], row)))
                WithoutTruth++;
            if (!Add(predictions, columns, parts, row))
                Unanswered++;
        }
        return _rows += rows.Length;
    }

    public List<SliceScore> ToScores() =>
        [
            .. from output in _tallies.Zip(sides[0].Outputs, _weights)
            from score in output.First.ToScores()
            select score with
            {
                Output = _tallies.Length > 1 ? output.Second.Name : null,
                SampleWeight = output.Third,
                Loss =
                    output.Third is null || score.Loss is null
                        ? score.Loss
                        : $"{score.Loss}, weighted by {output.Third}",
            },
        ];

    private Dictionary<string, ColumnBatch> Read(string path, long skip, long count)
    {
        HashSet<string?> names =
        [
            .. RowKey.ColumnsOf(dataset, model),
            .. _weights,
            _outcomeWeights,
            .. sides
                .SelectMany(side => side.Outputs)
                .SelectMany(output => (output.Context?.Columns ?? []).Append(output.Truth.Name)),
        ];
        List<DatasetColumn> read =
        [
            .. dataset.Schema.Where(column =>
                names.Contains(column.Name)
                || (program is not null && FeatureColumns.Holds(column.Kind))
            ),
        ];
        var batches = readRows(path, read, skip, count).ToList();
        return read.Index()
            .ToDictionary(
                column => column.Item.Name,
                column => ColumnBatch.Join(batches.ConvertAll(batch => batch.Columns[column.Index]))
            );
    }

    /// <summary>Counts a row for each output that all versions predicted. Returns false if only the baseline predicted an output.</summary>
    private bool Add(
        List<Dictionary<int, ScoredPrediction>[]> predictions,
        Dictionary<string, ColumnBatch> columns,
        IReadOnlyList<ColumnBatch>? parts,
        int row
    )
    {
        var key = RowKey.Of(dataset, model, columns, row);
        var isAnswered = true;
        for (var i = 0; i < _tallies.Length; i++)
        {
            if (IsImplausible(sides[0].Outputs[i].Truth.Name, columns, row))
                continue;

            ScoredPrediction? beside =
                predictions.Count > 1 && predictions[1][i].TryGetValue(row, out var other)
                    ? other
                    : null;
            if (!predictions[0][i].TryGetValue(row, out var prediction))
                isAnswered &= beside is null;
            else if (
                (predictions.Count == 1 || beside is not null)
                && ReadWeight(_weights[i], columns, row) is var weight and not 0
            )
                _tallies[i]
                    .Add(
                        prediction.WithWeight(weight) with
                        {
                            Key = key,
                        },
                        beside?.WithWeight(weight),
                        slice => parts![slice].Texts![row]
                    );
        }
        return isAnswered;
    }

    private bool IsImplausible(string truth, Dictionary<string, ColumnBatch> columns, int row) =>
        Implausible.Count > 0
        && Implausible.Any(labels =>
            labels.Column == truth && labels.Range.Excludes(columns[truth].NumberAt(row))
        );

    private double? ReadWeight(string? column, Dictionary<string, ColumnBatch> columns, int row)
    {
        var factor = _outcomeWeights is null
            ? (double?)null
            : ComparedOutput.NumberOf(columns[_outcomeWeights], row) ?? 1;
        if (column is null)
            return factor;

        var weight = ComparedOutput.NumberOf(columns[column], row);
        return weight is >= 0 and < double.PositiveInfinity
            ? weight * (factor ?? 1)
            : throw new InvalidInputException(
                $"{dataset.Id}: expected a sample weight of at least 0 in '{column}' for every labeled row, got {(weight is null ? "a missing value" : $"{weight}")}. Correct or remove such rows."
            );
    }
}
