using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks.Anomalies;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Tasks.Anomalies;

/// <summary>Grows an isolation forest on the training rows, and sets its threshold. This takes seconds, so it has no checkpoints.</summary>
internal sealed class AnomalyTrainer(
    AttemptContext context,
    TrainingPlan plan,
    CheckedTables tables
) : ITrainingAttempt
{
    /// <summary>The threshold and the flagged fraction of a larger split are estimated from this many rows.</summary>
    private const int MaxScoredRows = 200_000;

    private const int MinRows = 10;
    private const int RowsPerPulse = 1_024;

    private readonly TrainingClock _clock = new(context.Time, 0);
    private readonly TrainingTables _rows = tables.LoadAll(plan.Model);
    private readonly HeadPlan _head = plan.Model.Heads[0];
    private IsolationForest _forest = null!;
    private float _threshold;
    private int _trees;

    public TrainingProgress Progress =>
        new()
        {
            Step = _trees,
            TotalSteps = Model.Trees!.NumIterations,
            Epoch = 1,
            Epochs = 1,
        };

    public double Seconds => _clock.Seconds;

    public IReadOnlyList<string> Notes =>
        [
            $"A row is flagged if its score exceeds {_threshold:0.####}, as at most {100 * Rate:0.###}% of the training rows do. To change that, set 'rate'.",
            _head.Source is null
                ? "Without labels, nothing shows whether the flagged rows are the ones that matter. To measure that, name a boolean column under 'column'."
                : $"The labels in '{_head.Column}' were not used for training; they only evaluate the scores.",
        ];

    public IReadOnlyList<TrainingWarning> Warnings => [];

    public ModelPlan Model => plan.Model;

    private double Rate => ((AnomalyPlan)_head.Task!).Rate;

    public bool Run()
    {
        if (_rows.Train.Rows < MinRows)
            throw new InvalidInputException(
                $"An isolation forest needs at least {MinRows} training rows, got {_rows.Train.Rows}."
            );

        _forest = new IsolationForest(
            Model,
            _rows.Train,
            plan.Trainer.Seed,
            () => Report(_trees + 1)
        );
        var scores = Score(SampleOf(_rows.Train));
        Array.Sort(scores);

        // Halfway between two scores, the serving engine's rounding flags the same rows.
        var highest = scores[^((int)(Rate * scores.Length) + 1)];
        _threshold =
            (highest + scores.FirstOrDefault(score => score > highest, highest + 1e-4f)) / 2;
        return true;
    }

    public IReadOnlyList<Evaluation> Evaluate()
    {
        var labeled = _head.Source is null
            ? null
            : tables.LoadAll(
                Model with
                {
                    Heads = [_head with { Type = FeatureType.Binary, Task = null }],
                }
            );
        return
        [
            .. _rows.Filled.Select(table =>
                Evaluate(table, labeled?.Filled.FirstOrDefault(other => other.Split == table.Split))
            ),
        ];
    }

    public void Write(ModelFiles files)
    {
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

    private Evaluation Evaluate(SplitTable table, SplitTable? labeled)
    {
        var sample = Score(SampleOf(table));
        var flagged = sample.Average(score => score > _threshold ? 1 : 0);
        var scores = labeled is null
            ? []
            : Score(labeled).Select((score, row) => (score, labeled.Targets[0].Read(row)));
        var evaluation = AnomalyPlan.Evaluate(
            table.Split,
            _head.Name,
            scores,
            table.Rows,
            flagged,
            _threshold
        );

        var point = new MetricPoint
        {
            Step = _trees,
            Epoch = 1,
            Series = table.Split,
            ElapsedSeconds = Seconds,
            Values = evaluation.Metrics,
        };
        context.Observer.OnProgress(Progress, [point]);
        return ScoreReference.AddTo(evaluation, AnomalyPlan.ScoreOutput(_head.Name), sample);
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
