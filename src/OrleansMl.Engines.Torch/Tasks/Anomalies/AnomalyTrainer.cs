using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks.Anomalies;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Tasks.Anomalies;

/// <summary>Grows an isolation forest on the training rows, and sets its threshold. This takes seconds, so it has no checkpoints.</summary>
internal sealed class AnomalyTrainer(
    AttemptContext context,
    TrainingPlan plan,
    CheckedTables tables
) : ITrainingAttempt, ITaskTrainer
{
    /// <summary>The threshold and the flagged fraction of a larger split are estimated from this many rows.</summary>
    private const int MaxScoredRows = 200_000;

    private const int MinRows = 10;
    private const int RowsPerPulse = 1_024;
    private const float GapAboveAllScores = 1e-4f;

    private readonly TrainingClock _clock = new(context.Time, 0);
    private readonly TrainingTables _rows = tables.LoadAll(
        plan.Model,
        KeyColumns.Of(plan, context.Job.Dataset)
    );
    private readonly HeadPlan _head = plan.Model.Heads[0];
    private IsolationForest _forest = null!;
    private AnomalyFolds? _folds;
    private float _threshold;
    private int _trees;

    public TrainingProgress Progress =>
        new()
        {
            Step = _trees,
            TotalSteps = Model.Trees!.NumIterations * (FoldCount + 1),
            Epoch = 1,
            Epochs = 1,
        };

    public double Seconds => _clock.Seconds;

    public IReadOnlyList<string> Notes =>
        [
            $"A row is flagged if its score exceeds {_threshold:0.####}, as at most {100 * Rate:0.###}% of the training rows do. To change that, set 'rate' (Rate in C#). A number far outside its training range is always flagged.",
            _head.Source is null
                ? "Without labels, nothing shows whether the flagged rows are the ones that matter. To measure that, name a boolean column under 'column' (Label in C#)."
                : $"The labels in '{_head.Column}' were not used for training; they only evaluate the scores.",
            .. _folds?.Notes ?? [],
        ];

    public IReadOnlyList<TrainingWarning> Warnings => [];

    public IReadOnlyList<IReadOnlyDictionary<string, double>> FoldScores => _folds?.Scores ?? [];

    public ModelPlan Model => plan.Model;

    private int FoldCount => plan.CrossValidation is { } config ? config.Tried ?? config.Folds : 0;

    private double Rate => ((AnomalyPlan)_head.Task!).Rate;

    /// <summary>The rows that have a label; null if the dataset has no labels.</summary>
    private TrainingTables? Labeled =>
        field ??= _head.Source is null ? null : tables.LoadAll(LabeledModel);

    private ModelPlan LabeledModel =>
        Model with
        {
            Heads = [_head with { Type = FeatureType.Binary, Task = null }],
        };

    public static ITrainingAttempt Create(
        AttemptContext context,
        TrainingPlan plan,
        CheckedTables tables
    ) => new AnomalyTrainer(context, plan, tables);

    public bool Run()
    {
        if (FoldCount > 0)
            CrossValidate();
        if (!context.Job.CrossValidationOnly)
            _threshold = Fit(TrainingRowsOf(_rows));
        return true;
    }

    public IReadOnlyList<Evaluation> Evaluate()
    {
        if (context.Job.CrossValidationOnly)
            return [_folds!.ToEvaluation()];

        var evaluations = _rows
            .Filled.Where(table => _folds is null || table.Split != _rows.Validation.Split)
            .Select(table =>
                Evaluate(table, Labeled?.Filled.FirstOrDefault(other => other.Split == table.Split))
            )
            .ToList();
        if (_folds is not null)
            evaluations.Insert(1, _folds.ToEvaluation());
        return evaluations;
    }

    public void Write(ModelFiles files)
    {
        if (context.Job.CrossValidationOnly)
            return;

        var scores = Score(_rows.RawSplit.First((int)_rows.RawInputs[0].Shape[0]));
        var expected = new InferenceTensor
        {
            Name = AnomalyPlan.ScoreOutput(_head.Name),
            Datatype = "FP32",
            Shape = [scores.Length],
            Data = MemoryMarshal.AsBytes(scores.AsSpan()).ToArray(),
        };
        var trained = new TrainedModelParameters(Model, [])
        {
            Trees = new Dictionary<string, HeadTrees> { [_head.Name] = _forest.Trees },
            WriteTask = graph => new AnomalyExporter(graph, Model, _forest).Write(_threshold),
        };
        files.Write([trained], new GoldenSample(_rows.RawInputs, [expected]));
    }

    public void Dispose() { }

    private static SplitTable SampleOf(SplitTable table) =>
        table.Rows > MaxScoredRows ? table.Sample(MaxScoredRows) : table;

    private SplitTable TrainingRowsOf(TrainingTables all) =>
        FoldCount > 0 ? all.TrainAndValidation() : all.Train;

    /// <summary>Replaces the forest, and returns its threshold.</summary>
    private float Fit(SplitTable rows)
    {
        if (rows.Rows < MinRows)
            throw new InvalidInputException(
                $"An isolation forest needs at least {MinRows} training rows, got {rows.Rows}."
            );

        _forest = new IsolationForest(Model, rows, plan.Trainer.Seed, () => Report(_trees + 1));
        var scores = Score(SampleOf(rows));
        Array.Sort(scores);

        // Halfway between two scores, the serving engine's rounding flags the same rows.
        var highest = scores[^((int)(Rate * scores.Length) + 1)];
        return (
                highest
                + scores.FirstOrDefault(score => score > highest, highest + GapAboveAllScores)
            ) / 2;
    }

    private void CrossValidate()
    {
        var isSampled = !plan.FoldsHoldAllRows;
        var rows = isSampled ? tables.LoadSample(Model) : _rows;
        var labeled = isSampled ? tables.LoadSample(LabeledModel) : Labeled!;

        // A missing target drops its row, whereas a missing key keeps it.
        var keys = new KeyColumns(Time: null, _head.Column);
        var labels = TrainingRowsOf(
            isSampled ? tables.LoadSample(Model, keys) : tables.LoadAll(Model, keys)
        ).Groups!;
        _folds = new AnomalyFolds(
            plan,
            TrainingRowsOf(rows),
            row => !double.IsNegativeInfinity(labels[row][0]),
            TrainingRowsOf(labeled).Targets[0]
        );

        // A trial ends at its rung. Without a checkpoint, its next rung repeats these folds.
        var count = context.Job.CrossValidationOnly
            ? context.Job.Pauses.Append(FoldCount).Min()
            : FoldCount;
        for (var fold = 0; fold < count; fold++)
        {
            _folds.ScoreNext(Fit, Score);
            Report(OutOfFoldPredictions.Split, _folds.Scores[fold]);
        }
    }

    private Evaluation Evaluate(SplitTable table, SplitTable? labeled)
    {
        var sample = Score(SampleOf(table));
        var flagged = sample.Average(score => score > _threshold ? 1 : 0);
        var scores = labeled is null
            ? []
            : Score(labeled)
                .Select((score, row) => (score, score > _threshold, labeled.Targets[0].Read(row)));
        var evaluation = AnomalyPlan.Evaluate(table.Split, _head.Name, scores, table.Rows, flagged);

        Report(table.Split, evaluation.Metrics);
        return ScoreReference.AddTo(evaluation, AnomalyPlan.ScoreOutput(_head.Name), sample);
    }

    private void Report(string split, IReadOnlyDictionary<string, double> metrics)
    {
        var point = new MetricPoint
        {
            Step = _trees,
            Epoch = 1,
            Series = split,
            ElapsedSeconds = Seconds,
            Values = metrics,
        };
        context.Observer.OnProgress(Progress, [point]);
    }

    private float[] Score(SplitTable table)
    {
        var scores = new float[table.Rows];
        for (var row = 0; row < scores.Length; row++)
        {
            if (row % RowsPerPulse == 0)
                Report(_trees);
            scores[row] = _forest.Score(table, row);
        }
        return scores;
    }

    private void Report(int trees)
    {
        context.Observer.Stop.ThrowIfCancellationRequested();
        _trees = trees;
        context.Observer.OnProgress(Progress, []);
    }
}
