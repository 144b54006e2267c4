using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Checks;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Engines.Torch.Training.Recording;
using OrleansMl.Engines.Torch.Training.Steps;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>Trains anything other than a single network with a hold-out split: trees, ensembles, and any model with cross-validation.</summary>
internal sealed class FittedTraining : ITrainingAttempt
{
    private readonly TrainingJob _job;
    private readonly IReadOnlyList<MemberPlan> _members;
    private readonly MemberTables _tables;
    private readonly ITrainingObserver _observer;
    private readonly TimeProvider _time;
    private readonly ModelFitter _learner;
    private readonly TableCache _cache;
    private readonly TrainingClock _clock;
    private readonly string _fingerprint;

    private readonly FoldPlan? _folds;
    private readonly OutOfFoldPredictions? _held;
    private readonly int _tried;
    private readonly WarmStartTrees? _start;
    private readonly FoldLengths _lengths;
    private readonly List<IReadOnlyDictionary<string, double>> _foldScores = [];
    private readonly List<IFittedModel> _models = [];
    private readonly List<string> _warnings = [];
    private TrainingPlan _plan;
    private TreesState _trees = new();
    private TreeTrainer? _growing;
    private ServedTrees? _served;
    private int _foldsDone;
    private int _done;
    private long _lastCheckpoint;

    /// <param name="time">Measures training time and checkpoint intervals.</param>
    /// <param name="batcher">Opens the device; called only if a network is trained.</param>
    /// <param name="record">Starts the diagnostics of a network; null records nothing.</param>
    /// <param name="cache">Keeps the folds and their bins for the next trial.</param>
    public FittedTraining(
        TrainingJob job,
        TrainingPlan plan,
        MemberTables tables,
        ITrainingObserver observer,
        TimeProvider time,
        Func<MicroBatcher> batcher,
        Func<StepContext, NetworkRecorder>? record,
        TableCache cache
    )
    {
        _job = job;
        _plan = plan;
        _observer = observer;
        _time = time;
        _cache = cache;
        _members = tables.Members;
        _lengths = new FoldLengths(_members.Count);
        _tables = tables;
        _learner = new ModelFitter(
            job,
            new QuietObserver(observer, () => Progress),
            time,
            batcher,
            record
        );
        _fingerprint = TrainingCheckpoint.FingerprintOf(job);
        _lastCheckpoint = time.GetTimestamp();
        var rows = tables.GetFoldRows(0);

        // As for a network, the training time does not include loading the rows.
        _clock = new TrainingClock(time, job.TrainingSecondsBefore);
        if (plan.TreeShapes.Count > 0)
        {
            // Every attempt makes the same choice, so no checkpoint holds it.
            _plan = TreeSizing.Choose(plan, rows, _learner);
            _members = [new MemberPlan(1, _plan)];
            _warnings.Add(TreeSizing.Describe(_plan));
        }
        if (plan.CrossValidation is { } config)
        {
            _folds = cache.GetOrAdd(
                "folds",
                () => FoldPlan.Of(config, rows, plan.Model, _members[0].Plan.Trainer.Seed),
                _ => sizeof(int) * (long)rows.Rows
            );
            _held = new OutOfFoldPredictions(plan.Model.Heads, rows, _folds);
            _tried = config.Tried ?? config.Folds;
        }
        _start = WarmStartTrees.Read(plan.Model, plan.Continuation, job.Start);
        if (job.ResumeFrom is { } path)
            Restore(path);
    }

    /// <inheritdoc/>
    public TrainingProgress Progress =>
        new()
        {
            Step = _growing?.Done ?? _done,
            TotalSteps = IsSingleTreeModel
                ? _plan.Model.Trees!.NumIterations * _plan.Model.Heads.Count
                : (_tried + 1) * _members.Count,
            Epoch = 1,
            Epochs = 1,
            ExamplesPerSecond = _clock.ExamplesPerSecond,
        };

    /// <inheritdoc/>
    public double Seconds => _clock.Seconds;

    /// <inheritdoc/>
    public IReadOnlyList<string> Notes =>
        [.. _folds?.Notes ?? [], .. _held?.NotesOn(_foldsDone) ?? [], .. _warnings.Distinct()];

    /// <inheritdoc/>
    public ModelPlan Model => _plan.Model;

    /// <summary>Whether the attempt stopped at a requested pause.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>Whether the table and the model are small enough for each core to fit a model of its own.</summary>
    public bool FitsInParallel =>
        !Model.IsMemoryIntensive() && ModelFitter.IsSmall(_tables.GetTrainingRows(0));

    /// <summary>The metrics of each fold scored so far.</summary>
    public IReadOnlyList<IReadOnlyDictionary<string, double>> FoldScores => _foldScores;

    /// <summary>
    /// The mean number of trees or epochs that early stopping chose on the folds. It is 0 without early stopping, and for trees with several
    /// outputs, because no single number suits them all.
    /// </summary>
    public double Length =>
        _members is [{ Plan: var plan }]
        && _lengths.Lengths.Count > 0
        && plan.StopsEarly()
        && (!plan.Family.Traits.FitsOutputsInTurn || plan.Model.Heads.Count == 1)
            ? _lengths.Lengths.Average()
            : 0;

    private IReadOnlyList<OutputBaseline> Baselines =>
        field ??= TargetBaselines.Of(Model.Heads, _tables.GetTrainingRows(0));

    /// <summary>Whether this is a single tree model, which can resume mid-training.</summary>
    private bool IsSingleTreeModel =>
        _folds is null && _members.Count == 1 && Model.Trees is not null;

    /// <inheritdoc/>
    public bool Run()
    {
        if (!_tables.IsSampled)
            return Run(fitsFinals: !_job.CrossValidationOnly);
        if (!Run(fitsFinals: false))
            return false;
        if (_job.CrossValidationOnly)
            return true;

        using var fits = CreateFits(_tables.GetTrainingRows);
        return FitAll(AddFinals(fits));
    }

    /// <inheritdoc/>
    public IReadOnlyList<Evaluation> Evaluate()
    {
        if (ThresholdTuning.IsNeeded(Model))
            _plan = _plan with { Model = TuneThresholds() };

        // Most trials of a search are discarded, so they get no confidence intervals.
        if (_models.Count == 0)
            return [_held!.ToEvaluation(_foldsDone, withIntervals: !_job.IsTrial)];
        var evaluations = new List<Evaluation>();
        foreach (var split in _tables[0].Filled.Select(table => table.Split))
        {
            // With cross-validation, the final model was also trained on the validation split.
            if (split == _tables[0].Validation.Split && _held is not null)
                continue;
            var evaluation = _clock.Pause(() => Score(split));
            evaluations.Add(evaluation);
            _observer.OnProgress(Progress, [Point(split, evaluation.Metrics)]);
        }
        if (_held is not null)
            evaluations.Insert(1, _held.ToEvaluation(_foldsDone, withIntervals: true));
        return evaluations;
    }

    /// <inheritdoc/>
    public void Write(ModelFiles files)
    {
        if (_held is not null)
            new SafetensorsFile([.. _held.ToArrays(), .. _held.TargetsToArrays()]).Write(
                files.HeldOutPath
            );
        if (_models.Count == 0)
            return;
        if (Model.Graph?.Objective is not null)
        {
            files.Write([_models[0].Trained], ObjectiveGolden.Of(_models[0].Trained, _tables[0]));
            return;
        }

        _served?.WriteJudged(files, Model);
        List<IFittedModel> served = _served is null ? _models : [_served.Model];
        var rows = (int)_tables[0].RawInputs[0].Shape[0];
        files.Write(
            [
                .. served.Select(
                    (model, i) =>
                        model.Trained with
                        {
                            Weight = _members[i].Weight,
                            Plan = ThresholdTuning.CopyTo(model.Trained.Plan, Model),
                        }
                ),
            ],
            _tables[0].RawInputs,
            Predict(served, tables => tables.RawSplit, 0, rows)
        );
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var model in _models)
            model.Dispose();
        _served?.Dispose();
    }

    /// <summary>Scores the remaining folds, and may fit the final models on the same rows.</summary>
    private bool Run(bool fitsFinals)
    {
        using var fits = CreateFits(_tables.GetFoldRows);
        var folds = Enumerable
            .Range(_foldsDone, _tried - _foldsDone)
            .ToDictionary(fold => fold, fold => fits.AddFold(_folds!, fold, _cache));

        // The final models need not wait for the folds, unless the folds decide how long they train.
        var isIndependent = _folds is not null && !_members.Any(member => member.Plan.StopsEarly());
        var finals = isIndependent && fitsFinals ? AddFinals(fits) : null;
        while (_foldsDone < _tried)
        {
            AddPredictions(_foldsDone, folds[_foldsDone]());
            folds.Remove(_foldsDone);
            _foldScores.Add(_held!.ScoresOf(_foldsDone++));
            _observer.OnProgress(Progress, [Point(OutOfFoldPredictions.Split, _foldScores[^1])]);
            if (_foldsDone < _tried && CannotWin())
            {
                IsPaused = true;
                return false;
            }

            IsPaused = _foldsDone < _tried && _job.Pauses.Contains(_foldsDone);
            if (IsPaused || IsDue())
                WriteCheckpoint(new TreesState());
            if (IsPaused || _observer.HandOverRequested)
                return false;
        }
        return !fitsFinals || (IsSingleTreeModel ? Grow() : FitAll(finals ?? AddFinals(fits)));
    }

    private MemberFits CreateFits(Func<int, SplitTable> rowsOf) =>
        new(_job, _members, rowsOf, _learner, _observer);

    private bool CannotWin() =>
        _job.Rival is { } rival
        && rival.ClearlyBeats(
            _foldScores.Select(scores => scores.GetValueOrDefault(rival.Metric, double.NaN))
        );

    private void AddPredictions(int fold, IReadOnlyList<MemberFits.FoldResult> results)
    {
        foreach (var result in results)
        {
            _lengths.Add(result.Length, result.Rounds);
            _warnings.AddRange(result.Notes);
            _done++;
            _clock.Count(result.TrainingRows);
        }
        _held!.Add(fold, Mean([.. results.Select(result => result.Predictions)]));
    }

    /// <summary>Adds the fits on all rows, as long as they took on average where rows told when it was enough.</summary>
    private IEnumerable<(int Member, IFittedModel Model)> AddFinals(MemberFits fits) =>
        fits.AddFinals(LengthsFixed, member => _tables[member].Validation);

    private bool FitAll(IEnumerable<(int Member, IFittedModel Model)> finals)
    {
        List<int> done = [];
        foreach (var (member, model) in finals)
        {
            _models.Insert(done.Count(other => other < member), model);
            done.Add(member);
            _warnings.AddRange(model.Notes);
            if (model is LinearModel linear)
                _warnings.AddRange(PenaltyTuning.Describe(linear.Optimizer));
            _done++;
            _clock.Count(_tables.GetTrainingRows(member).Rows);
            _observer.OnProgress(Progress, []);
            if (_observer.HandOverRequested)
            {
                WriteCheckpoint(new TreesState());
                return false;
            }
        }
        return true;
    }

    private TrainingPlan LengthsFixed(int member)
    {
        var plan = _members[member].Plan;
        if (_folds is null || !plan.StopsEarly())
            return plan;

        var rowsFactor = (double)_tables.GetTrainingRows(member).Rows / _folds.RowCount;
        return _lengths.ApplyTo(plan, member, rowsFactor);
    }

    /// <summary>Grows the trees, checkpointing between iterations.</summary>
    private bool Grow()
    {
        var tables = _tables[0];
        _growing = new TreeTrainer(_plan, _learner.ThreadsOf(tables.Train), _trees, _start?.Trees)
        {
            Monitored = tables.Validation,
        };
        var curve = new CurveSchedule(_plan, tables.Train);
        var model = _growing.Fit(
            tables.Order is { } order ? tables.Train.Take(order) : tables.Train,
            _plan.Model.Trees!.EarlyStoppingRounds is null ? null : tables.Validation,
            (state, losses) =>
            {
                _observer.Stop.ThrowIfCancellationRequested();
                _clock.Count(tables.Train.Rows);
                _observer.OnProgress(
                    Progress,
                    curve.Includes(_growing.Done) ? PointsOf(losses()) : []
                );
                var leaves = _observer.HandOverRequested;
                if (leaves || IsDue())
                    WriteCheckpoint(state());
                return !leaves;
            }
        );
        if (model is null)
            return false;
        _models.Add(model);
        if (_plan.SecondFit is not SecondFit.None)
        {
            _served = new ServedTrees(_plan, tables, model, _learner);
            _warnings.Add(_served.Note);
        }
        return true;
    }

    private List<MetricPoint> PointsOf(RoundLosses losses)
    {
        return losses.Validation is { } validation
            ? [LossPoint("train", losses.Train), LossPoint("validation", validation)]
            : [LossPoint("train", losses.Train)];

        MetricPoint LossPoint(string series, double loss) =>
            Point(series, new Dictionary<string, double> { [MetricNames.Loss] = loss });
    }

    private ModelPlan TuneThresholds()
    {
        if (_held is not null)
            return _held.TuneThresholds(Model, _foldsDone);

        var validation = _tables[0].Validation;
        var metrics = new ModelMetrics(Model.Heads);
        var predictions = Predict(_models, tables => tables.Validation, 0, validation.Rows);
        PredictionScorer.Add(Model.Heads, predictions, validation, 0, [metrics]);
        return ThresholdTuning.Tune(Model, metrics, "validation rows");
    }

    private Evaluation Score(string split)
    {
        var table = TableOf(_tables[0]);
        List<IFittedModel> scored = _served is null ? _models : [_served.ScoredOn(split)];
        if (table == _tables[0].Judge && (table.Parts.Count > 1 || _start is not null))
            return PerVersionEvaluation.Of(
                table,
                _plan.Model,
                // A cross-validated graph starts from a version that has not seen the dataset, so it can forget none of it.
                _start is null
                    ? null
                    : _plan.Continuation,
                _job.Dataset,
                since => Parts(scored, since),
                since => Parts([_start!], since),
                _warnings
            );
        var metrics = new ModelMetrics(_plan.Model.Heads, Baselines);
        Add(scored, new RowPart(0, 0, table.Rows), [metrics]);
        return metrics.ToEvaluation(table);

        SplitTable TableOf(TrainingTables tables) =>
            tables.Filled.First(filled => filled.Split == split);

        PerVersionScores Parts(IReadOnlyList<IFittedModel> models, int? since) =>
            PerVersionScores.Of(table, _plan.Model, since, Baselines, (part, into) =>
                Add(models, part, into)
            );

        void Add(
            IReadOnlyList<IFittedModel> models,
            RowPart part,
            IReadOnlyList<ModelMetrics> into
        ) =>
            PredictionScorer.Add(
                _plan.Model.Heads,
                Predict(models, TableOf, part.Start, part.Rows),
                table,
                part.Start,
                into
            );
    }

    private IReadOnlyList<HeadPrediction> Predict(
        IReadOnlyList<IFittedModel> models,
        Func<TrainingTables, SplitTable> table,
        int first,
        int rows
    ) => Mean([.. models.Select((model, i) => model.Predict(table(_tables[i]), first, rows))]);

    private IReadOnlyList<HeadPrediction> Mean(
        IReadOnlyList<IReadOnlyList<HeadPrediction>> predicted
    ) => HeadPrediction.Mean(_plan.Model.Heads, _members, predicted);

    private MetricPoint Point(string series, IReadOnlyDictionary<string, double> values) =>
        new()
        {
            Step = Progress.Step,
            Epoch = 1,
            Series = series,
            ElapsedSeconds = _clock.Seconds,
            Values = values.Where(pair => double.IsFinite(pair.Value)).ToDictionary(),
        };

    private bool IsDue() =>
        (_plan.Checkpoints.EverySteps is { } steps && Progress.Step % steps == 0)
        || (
            _plan.Checkpoints.EverySeconds is { } seconds
            && _time.GetElapsedTime(_lastCheckpoint).TotalSeconds >= seconds
        );

    private void WriteCheckpoint(TreesState trees)
    {
        var step = Math.Max(1, Progress.Step);
        var path = Path.Combine(_job.ScratchDirectory, $"checkpoint-{step:D10}.safetensors");
        new FitCheckpoint
        {
            Fingerprint = _fingerprint,
            Folds = _foldsDone,
            Lengths = _lengths.Lengths,
            Rounds = _lengths.Rounds,
            IsUnderWay = trees.IsUnderWay,
            Best = trees.Best,
            BestIterations = trees.BestIterations,
        }.Write(path, _held, trees);
        _lastCheckpoint = _time.GetTimestamp();
        _observer.OnCheckpoint(path, step);
    }

    private void Restore(string path)
    {
        var (checkpoint, file) = FitCheckpoint.Read(path, _fingerprint);
        _foldsDone = checkpoint.Folds;
        _done = checkpoint.Folds * _members.Count;
        _lengths.Restore(checkpoint);
        _held?.Restore(file);
        for (var fold = 0; fold < _foldsDone; fold++)
            _foldScores.Add(_held!.ScoresOf(fold));
        _trees = checkpoint.ToTrees(file);
    }
}
