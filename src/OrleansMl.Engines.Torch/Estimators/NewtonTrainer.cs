using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Solvers;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>Trains a linear or logistic model on a hold-out split, with curves and checkpoints.</summary>
/// <remarks>
/// Each step advances the solver of every output (<see cref="SolvedHead"/>), until none moves. The problem is convex, so neither the seed nor
/// early stopping has a part in it. The validation rows therefore select nothing: once they are scored, the solver continues from its solution
/// with them included. Between steps each weight is rounded to its checkpoint form, a sum of two floats, so a resumed run is bit-identical.
/// </remarks>
internal sealed class NewtonTrainer : HoldOutAttempt
{
    /// <summary>The most steps for one solution.</summary>
    public const int MaxSteps = 100;

    private const string Remainder = "remainder";

    /// <summary>The note of a fit that took <see cref="MaxSteps"/> steps without converging.</summary>
    public static readonly string StepLimitNote =
        $"The linear model did not converge within its limit of {MaxSteps} steps, so it may be less accurate than it could be. Normalize the inputs, or raise trainer.optimizer.penalty.";

    private readonly TrainingPlan _plan;
    private IReadOnlyList<SolvedHead> _heads;
    private IReadOnlyList<float[]> _weights;
    private IReadOnlyList<float[]> _remainders;
    private long _step;
    private long _stepLimit = MaxSteps;
    private bool _solved;
    private ModelMetrics? _validation;

    public NewtonTrainer(
        TrainingJob job,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingObserver observer,
        TimeProvider time
    )
        : base(job, plan, tables, observer, time)
    {
        _plan = plan;
        Model = plan.Model;
        _heads = HeadsOf(tables.Train);
        // The solution is independent of the starting point, so the seed has no effect.
        _weights = [.. ParameterNames.Of(Model).Select(spec => new float[spec.Elements])];
        _remainders = [.. _weights.Select(array => new float[array.Length])];
        if (job.ResumeFrom is not { } path)
            return;
        var checkpoint = TrainingCheckpoint.Read(path, plan.Model, [Remainder], Fingerprint);
        _step = checkpoint.Header.Step;
        _weights = checkpoint.Model;
        _remainders = checkpoint.Optimizer[Remainder];
    }

    /// <inheritdoc/>
    public override TrainingProgress Progress =>
        new()
        {
            Step = _step,
            TotalSteps = _stepLimit,
            Epoch = 1,
            Epochs = 1,
            ExamplesPerSecond = Clock.ExamplesPerSecond,
        };

    /// <inheritdoc/>
    public override ModelPlan Model { get; protected set; }

    private LinearModel Fitted => new(Model, _weights) { Optimizer = Config.Optimizer };

    /// <inheritdoc/>
    public override bool Run()
    {
        if (!Solve())
            return false;
        if (Tables.Validation.Rows == 0)
        {
            _stepLimit = _step;
            Observer.OnProgress(Progress, [Point("train", Evaluate(Tables.ScoredTrain).Compute())]);
            return true;
        }
        _validation = Evaluate(Tables.Validation);
        Observer.OnProgress(
            Progress,
            [
                Point("train", Evaluate(Tables.ScoredTrain).Compute()),
                Point("validation", _validation.Compute()),
            ]
        );
        return SolveWithValidation();
    }

    /// <inheritdoc/>
    public override void Write(ModelFiles files)
    {
        var rows = (int)Tables.RawInputs[0].Shape[0];
        files.Write([Fitted.Trained], Tables.RawInputs, Fitted.Predict(Tables.RawSplit, 0, rows));
    }

    /// <inheritdoc/>
    protected override void Evaluate(
        SplitTable table,
        int first,
        int rows,
        IReadOnlyList<ModelMetrics> into
    ) => Fitted.Evaluate(table, first, rows, into, Observer.Stop);

    /// <inheritdoc/>
    protected override ModelMetrics Score(SplitTable table) =>
        table == Tables.Validation && _validation is not null ? _validation : Evaluate(table);

    /// <summary>Refits from the training solution with the validation rows added. An interrupted attempt restarts from that solution, so the result is bit-identical.</summary>
    private bool SolveWithValidation()
    {
        var step = _step;
        var weights = Copy(_weights);
        var remainders = Copy(_remainders);
        _heads = HeadsOf(Tables.Train.Concat(Tables.AllValidation ?? Tables.Validation));
        _solved = false;
        _stepLimit = step + MaxSteps;
        while (!_solved && _step < _stepLimit)
        {
            TakeStep();
            if (!Observer.HandOverRequested)
                continue;
            _step = step;
            _weights = weights;
            _remainders = remainders;
            WriteCheckpoint(ToCheckpoint);
            return false;
        }
        _stepLimit = _step;
        NoteStepLimit();
        return true;
    }

    private bool Solve()
    {
        while (!_solved && _step < _stepLimit)
        {
            TakeStep();
            Observer.OnProgress(
                Progress,
                [
                    Point(
                        "step",
                        new Dictionary<string, double>
                        {
                            [MetricNames.Loss] = _heads.Sum(head => head.Loss),
                        }
                    ),
                ]
            );
            if (Observer.HandOverRequested)
            {
                WriteCheckpoint(ToCheckpoint);
                return false;
            }
            if (!_solved && CheckpointIsDue())
                WriteCheckpoint(ToCheckpoint);
        }
        NoteStepLimit();
        return true;
    }

    private void NoteStepLimit()
    {
        if (!_solved)
            AddNote(StepLimitNote);
    }

    private IReadOnlyList<SolvedHead> HeadsOf(SplitTable table)
    {
        var rows = new DesignRows(table, _plan.Model, Config.Optimizer.CategoryPenalties);
        return
        [
            .. _plan.Model.Heads.Select(
                (head, i) =>
                    new SolvedHead(
                        head,
                        table.Targets[i],
                        rows,
                        Config.Optimizer.Penalty,
                        Heartbeat
                    )
            ),
        ];
    }

    private static IReadOnlyList<float[]> Copy(IReadOnlyList<float[]> arrays) =>
        [.. arrays.Select(array => (float[])array.Clone())];

    private void TakeStep()
    {
        _solved = true;
        for (var i = 0; i < _heads.Count; i++)
        {
            var weight = Join(2 * i);
            var bias = Join((2 * i) + 1);
            if (!_heads[i].Step(weight, bias))
                continue;
            _solved = false;
            Part(weight, 2 * i);
            Part(bias, (2 * i) + 1);
        }
        _step++;
        Clock.Count(Tables.Train.Rows);
    }

    private double[] Join(int array)
    {
        var high = _weights[array];
        var low = _remainders[array];
        var values = new double[high.Length];
        for (var i = 0; i < values.Length; i++)
            values[i] = (double)high[i] + low[i];
        return values;
    }

    private void Part(double[] values, int array)
    {
        for (var i = 0; i < values.Length; i++)
        {
            _weights[array][i] = (float)values[i];
            _remainders[array][i] = (float)(values[i] - _weights[array][i]);
        }
    }

    /// <summary>Reports liveness and checks for cancellation.</summary>
    private void Heartbeat()
    {
        Observer.Stop.ThrowIfCancellationRequested();
        Observer.OnProgress(Progress, []);
    }

    private TrainingCheckpoint ToCheckpoint() =>
        new()
        {
            Header = new CheckpointHeader
            {
                Format = CheckpointHeader.CurrentFormat,
                Fingerprint = Fingerprint,
                Step = _step,
                Seed = Config.Seed,
                Interval = StepSums.Empty(_heads.Count),
                Epoch = StepSums.Empty(_heads.Count),
            },
            Model = _weights,
            Optimizer = new Dictionary<string, IReadOnlyList<float[]>>
            {
                [Remainder] = _remainders,
            },
        };
}
