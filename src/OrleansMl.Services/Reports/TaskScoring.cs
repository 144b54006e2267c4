using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Reports.Tasks;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Reports;

/// <summary>Scores the rows of one report on a named task. It keeps the model loaded for the report's sections.</summary>
/// <param name="general">Receives the findings and notes about the whole report.</param>
internal sealed class TaskScoring(
    ReportSubject subject,
    ReportContext context,
    SectionWriter general,
    ReportDataLoader loader,
    IEnumerable<IVersionScorer> scorers,
    IInferenceEngine engine
) : IDisposable
{
    // A fine-tuned graph takes up to a second per row.
    private const int ShortGraphRows = 500;
    private const int FullGraphRows = 5_000;

    private const double LossTolerance = 1e-4;

    private readonly TaskColumns _columns = TaskColumns.Of(
        subject.Version,
        subject.Dataset!,
        context.Options.Label
    );
    private IInferenceSession? _session;
    private DatasetImages? _images;

    /// <summary>The rows that were scored.</summary>
    public RowSelection Selection { get; private set; } =
        RowSelection.Of(
            subject.Version,
            subject.Dataset!,
            context.Options.Split,
            subject.Originals
        );

    private int MaxGraphRows => context.IsFull ? FullGraphRows : ShortGraphRows;

    /// <param name="onnx">The path of the version's file.</param>
    public Task<TaskRows> ScoreAsync(string onnx)
    {
        if (scorers.FirstOrDefault(each => each.Covers(subject.Version)) is { } scorer)
            return ScoreWithAsync(scorer);
        return TaskColumns.IsScoredInGraph(subject.Version.Signature)
            ? ScoreInGraphAsync()
            : ScoreServedAsync(onnx);
    }

    public void Dispose()
    {
        _session?.Dispose();
        _images?.Dispose();
    }

    private async Task<TaskRows> ScoreServedAsync(string onnx)
    {
        using var inputs = await loader.MatchAsync(
            subject.Version,
            subject.Dataset!,
            _columns.Label,
            context.Stop
        );
        if (inputs.Mapping.Note is { } note)
            general.AddNote(note);

        var sample = new TaskSample(
            Selection.Split,
            SessionModel.FeaturesOf(inputs.Mapping),
            _columns
        )
        {
            Inputs = inputs,
            MaxRows = context.Splitter.HasEncoders ? MaxGraphRows : int.MaxValue,
        };
        var rows = await LoadAsync(sample);
        _session = await DedicatedThread.RunAsync(
            () => engine.Load(onnx, subject.Version.Signature),
            context.Stop
        );
        var task = new ServedTask(context, _session, inputs.Mapping, _columns) { Images = _images };
        return await DedicatedThread.RunAsync(
            () => task.Score(rows, Selection.Split, general),
            context.Stop
        );
    }

    private async Task<TaskRows> ScoreInGraphAsync()
    {
        var scorer = await DedicatedThread.RunAsync(
            () => new ObjectiveScorer(context.OpenOnnx, subject.Dataset!.Schema),
            context.Stop
        );

        // The first text of a pair is its query.
        var hasQueries =
            scorer is
            {
                Objective.Evaluator.Unit: EvaluationUnit.Query,
                Columns: [{ Kind: ColumnKind.Text }, ..]
            };
        var columns = _columns with { Query = hasQueries ? scorer.Columns[0].Name : null };
        var rows = await LoadAsync(
            new(Selection.Split, [.. scorer.Columns.DistinctBy(column => column.Name)], columns)
            {
                MaxRows = MaxGraphRows,
            }
        );
        if (
            hasQueries
            && scorer.Objective.IsBatchLevel
            && rows.Count < RowSelection.CountRows(subject.Dataset!, Selection.Split)
        )
            general.AddNote(
                "This task scores each row against the other rows, so the metrics of a sample are not comparable with those of the whole split."
            );

        return await DedicatedThread.RunAsync(() => ScoreInGraph(scorer, rows), context.Stop);
    }

    private TaskRows ScoreInGraph(ObjectiveScorer scorer, ReportRows rows)
    {
        var scores = RunGraph(scorer, rows, rows.Count);
        var isByBatch =
            scorer.Objective.IsBatchLevel && scores.Evaluator.Primary == CommonMetrics.Loss;
        if (isByBatch && ScoreSingly(scorer, rows, scores) is { } single)
        {
            scores = single;
            isByBatch = false;
        }

        // The columns that only the loss reads are its targets.
        var served = subject.Version.Signature.Inputs.Select(input => input.Column ?? input.Name);
        var evaluation = isByBatch
            ? new()
            {
                Split = Selection.Split,
                Examples = rows.Count,
                Metrics = scores.Compute(),
            }
            : scores.ToEvaluation(Selection.Split, _columns.Label!);
        return new(rows, scores, evaluation)
        {
            Unsliced = [.. scorer.Columns.Skip(1).Select(column => column.Name).Except(served)],
            SliceObstacle = isByBatch
                ? "the graph's loss of a batch is not the mean of its rows' losses. Return one loss per row"
                : null,
        };
    }

    /// <summary>Returns the losses of batches of one row; null unless their mean is the loss of the larger batches.</summary>
    private UnitScores? ScoreSingly(ObjectiveScorer scorer, ReportRows rows, UnitScores batched)
    {
        try
        {
            var single = RunGraph(scorer, rows, maxBatchRows: 1);
            return
                Math.Abs(LossOf(single) - LossOf(batched))
                <= LossTolerance * Math.Abs(LossOf(batched))
                ? single
                : null;
        }
        catch (InvalidInputException)
        {
            // A loss that compares rows may need several of them.
            return null;
        }

        static double LossOf(UnitScores scores) =>
            scores.Compute().GetValueOrDefault(MetricNames.Loss, double.NaN);
    }

    private UnitScores RunGraph(ObjectiveScorer scorer, ReportRows rows, int maxBatchRows)
    {
        IReadOnlyList<ColumnBatch> values =
        [
            .. scorer.Columns.Select(column => rows.Columns[rows.IndexOf(column.Name)]),
        ];
        var batches = Enumerable
            .Range(0, rows.Count)
            .Chunk(maxBatchRows)
            .Select(batch => (values, batch));
        var folder = Directory.CreateTempSubdirectory("oml-objective-");
        try
        {
            var statistics = new ObjectiveRows(scorer.Objective);
            statistics.Add([
                .. scorer.Score(
                    graph => graph.Load(engine, folder),
                    batches,
                    _images,
                    context.Stop
                ),
            ]);
            return statistics.ToScores();
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private async Task<TaskRows> ScoreWithAsync(IVersionScorer scorer)
    {
        var scored = await scorer.ScoreAsync(
            subject.Version,
            subject.Dataset!,
            context.Options.Split,
            context.Stop
        );
        Selection = new(scored.Evaluation.Split, scored.IsHeldOut, MembershipObstacle: null);
        foreach (var note in scored.Notes)
            general.AddNote(note);

        var scores = scored.Scores;
        var rows = new ReportRows
        {
            Schema = scored.Schema,
            Columns = scored.Columns,
            Targets = new double[scores.Rows.Count],
            RowNumbers = new long[scores.Rows.Count],
        };
        return new(rows, scores, scored.Evaluation)
        {
            Unsliced = _columns.Names,
            Shuffle = () =>
                scored.Permuted.Select(input => new ShuffledInput(
                    input.Key,
                    rows.Count,
                    scores,
                    new(scores.Evaluator, input.Value)
                )),
        };
    }

    private async Task<ReportRows> LoadAsync(TaskSample sample)
    {
        var rows = await loader.LoadAsync(
            subject.Dataset!,
            sample,
            context.Options,
            general,
            context.Stop
        );
        _images = await loader.OpenImagesAsync(subject, [rows], context.Stop);
        return rows;
    }
}
