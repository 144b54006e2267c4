using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Tasks;

/// <summary>Scores a named task from the predictions that it serves. Not thread-safe.</summary>
internal sealed class ServedTask(
    ReportContext context,
    IInferenceSession session,
    DatasetInputs mapping,
    TaskColumns columns
)
{
    private const int BatchRows = 256;
    private const int MinShuffledRows = 200;

    // The predictions that all shuffled inputs share.
    private const int ShortBudget = 100_000;
    private const int FullBudget = 2_000_000;

    private readonly TaskEvaluator _evaluator = TaskEvaluator.Of(context.Version.Signature);
    private readonly string[] _outputs =
    [
        .. context
            .Version.Signature.Outputs.Where(output => !output.Auxiliary)
            .Select(output => output.Name),
    ];
    private string? _firstRejection;
    private int _imputed;

    /// <summary>The rows' image files.</summary>
    public IImageFiles? Images { get; init; }

    /// <param name="general">Receives the account of the rows that are left out.</param>
    /// <exception cref="InvalidInputException">No row can be scored, or a label is not of the task's kind.</exception>
    public TaskRows Score(ReportRows sample, string split, SectionWriter general)
    {
        var all = Predict(sample);
        int[] predicted = [.. Enumerable.Range(0, sample.Count).Where(row => all[row] is not null)];
        if (predicted.Length == 0)
            throw new InvalidInputException(
                $"{context.Version.Id} could not score any row of {context.Dataset!.Id}: {_firstRejection}."
            );

        // Flags are worth a report even before any of these rows is labeled.
        if (
            all[predicted[0]]!.Flag is not null
            && columns.Label is not null
            && ReadLabels(sample).All(label => label.AsText() is null)
        )
            return new ServedTask(context, session, mapping, columns with { Label = null })
            {
                Images = Images,
            }.Score(sample, split, general);

        RowFindings.AddUnscored(
            general,
            sample.Count - predicted.Length,
            sample.Count,
            _firstRejection,
            _imputed
        );

        var kept = KeepLabeled(sample, predicted, general);
        var rows = sample.Take(kept);
        var predictions = Array.ConvertAll(kept, row => all[row]!);
        var scores = Score(rows, predictions);
        var task = new TaskRows(rows, scores, scores.ToEvaluation(split, _outputs[0]))
        {
            Unsliced = columns.Names,
            Shuffle =
                TaskRegistry.Of(context.Version.Signature) is TableTask
                    ? () => Shuffle(rows)
                    : null,
        };
        if (predictions[0].Flag is null)
            return task;

        // As in training, the flagged fraction also counts the rows without a label.
        var metrics = task.Evaluation.Metrics.ToDictionary();
        metrics[MetricNames.AnomalyRate] = predicted.Average(row => all[row]!.Flag is true ? 1 : 0);
        return task with
        {
            Evaluation = task.Evaluation with { Metrics = metrics },
            FlagErrors =
            [
                .. predictions.Zip(ReadLabels(rows), (prediction, label) =>
                    prediction.Flag != (label.AsGrade() is 1)
                ),
            ],
        };
    }

    private int[] KeepLabeled(ReportRows rows, int[] positions, SectionWriter general)
    {
        if (columns.Label is null)
            return positions;

        var labels = ReadLabels(rows);
        var queries = ReadQueries(rows);
        var names = string.Join(" or ", columns.Names.Select(name => $"'{name}'"));
        var kept = Array.FindAll(positions, row =>
            labels[row].AsText() is not null && queries[row] is not null
        );
        if (kept.Length == 0)
            throw new InvalidInputException(
                $"{context.Dataset!.Id} has no rows to evaluate: every sampled row lacks a value in {names}."
            );
        if (kept.Length < positions.Length)
            general.AddNote(
                $"{positions.Length - kept.Length:N0} rows without a value in {names} were left out."
            );
        return kept;
    }

    private UnitScores Score(ReportRows rows, PredictedValue[] predictions)
    {
        var scores = new UnitScores(_evaluator);
        if (columns.Label is null)
            return scores;

        foreach (
            var (prediction, label, query) in predictions.Zip(ReadLabels(rows), ReadQueries(rows))
        )
            scores.Add(
                _evaluator.Score(prediction with { Unit = query }, label)
                    ?? throw new InvalidInputException(
                        $"label: in the column '{columns.Label}', expected {_evaluator.ExpectedTruth}, got '{label.AsText()}'."
                    )
            );
        return scores;
    }

    private IEnumerable<ShuffledInput> Shuffle(ReportRows all)
    {
        var features = SessionModel.FeaturesOf(mapping);
        var rows = SampleQueries(
            all,
            Math.Max(MinShuffledRows, (context.IsFull ? FullBudget : ShortBudget) / features.Count)
        );
        var predictions = Require(rows);
        var before = Score(rows, predictions);
        var order = InRandomOrder(Enumerable.Range(0, rows.Count));
        foreach (var (index, feature) in features.Index())
        {
            var shuffled = Require(
                rows.With(index, ColumnRows.Take(rows.Columns[index], feature, order))
            );
            var change = predictions
                .Zip(shuffled, (own, other) => Math.Abs(own.Number!.Value - other.Number!.Value))
                .Average();
            yield return new(feature.Name, rows.Count, before, Score(rows, shuffled), change);
        }
    }

    private ReportRows SampleQueries(ReportRows rows, int count)
    {
        var queries = ReadQueries(rows);
        List<int> chosen = [];
        foreach (
            var query in InRandomOrder(Enumerable.Range(0, rows.Count).GroupBy(row => queries[row]))
        )
        {
            if (chosen.Count < count)
                chosen.AddRange(query);
        }
        return rows.Take([.. chosen.Order()]);
    }

    private T[] InRandomOrder<T>(IEnumerable<T> items)
    {
        var random = new SplitMix64((ulong)context.Seed);
        return [.. items.OrderBy(_ => random.NextBelow(int.MaxValue))];
    }

    private PredictedValue[] Require(ReportRows rows) =>
        Array.ConvertAll(Predict(rows), prediction =>
            prediction
            ?? throw new InvalidInputException(
                $"The model cannot score a shuffled row: {_firstRejection}."
            )
        );

    /// <summary>Returns null for each row that the model's inputs cannot take.</summary>
    private PredictedValue?[] Predict(ReportRows rows)
    {
        ColumnBatch[] inputs =
        [
            .. mapping.Columns.Select(column => rows.Columns[rows.IndexOf(column.Name)]),
        ];
        var predictions = new PredictedValue?[rows.Count];
        foreach (
            var batch in Enumerable
                .Range(0, rows.Count)
                .Chunk(Math.Min(BatchRows, context.Splitter.MaxBatchRows))
        )
        {
            context.Stop.ThrowIfCancellationRequested();
            var read = mapping.Read(inputs, batch, Images);
            _firstRejection ??= read.Refused is [var first, ..] ? first.Text : null;
            _imputed += read.Imputed.Count;
            if (read.Rows.Length == 0)
                continue;

            foreach (
                var (row, prediction) in read.Rows.Zip(
                    _evaluator.Decode(session.Run(read.Tensors, _outputs))
                )
            )
                predictions[row] = prediction;
        }
        return predictions;
    }

    private GroundTruth[] ReadLabels(ReportRows rows)
    {
        if (columns.Label is null)
            return new GroundTruth[rows.Count];

        var values = rows.Columns[rows.IndexOf(columns.Label)];
        return
        [
            .. Enumerable
                .Range(0, rows.Count)
                .Select(row => new GroundTruth(
                    CategoryText.Of(null, values, row),
                    ComparedOutput.NumberOf(values, row)
                )),
        ];
    }

    /// <summary>Without a query column, each row is a query of its own.</summary>
    private string?[] ReadQueries(ReportRows rows)
    {
        var values = columns.Query is null ? null : rows.Columns[rows.IndexOf(columns.Query)];
        return
        [
            .. Enumerable
                .Range(0, rows.Count)
                .Select(row =>
                    (values is null ? (ulong)row : SplitKeys.GroupOf(values, row))?.ToString(
                        CultureInfo.InvariantCulture
                    )
                ),
        ];
    }
}
