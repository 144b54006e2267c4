using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts.Effects;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Tasks.Forecasts;

/// <summary>Backtests the forecasting methods, and trains those that their combination needs. An interrupted attempt starts again.</summary>
internal sealed class ForecastTrainer : ITrainingAttempt, ITaskTrainer
{
    /// <summary>With fewer rows, LightGBM's threads spend more time waiting for each other than they save.</summary>
    private const int MinParallelRows = 100_000;

    private readonly AttemptContext _context;
    private readonly TrainingPlan _plan;
    private readonly TrainingClock _clock;
    private readonly ForecastRows _rows;
    private readonly BacktestWindows _windows;
    private readonly List<ForecastTrees> _methods;
    private readonly Dictionary<ForecastTrees, FittedTrees> _trees = [];
    private readonly List<TrainingWarning> _warnings = [];
    private Combination _combination = null!;
    private BacktestScores _scores = null!;
    private byte[] _backtestModel = [];
    private long _iterations;
    private long _total;

    /// <exception cref="InvalidInputException">The rows are not regular series, or are too short.</exception>
    public ForecastTrainer(AttemptContext context, TrainingPlan plan, CheckedTables tables)
    {
        _context = context;
        _plan = plan;
        _clock = new TrainingClock(context.Time, 0);
        _rows = ForecastRows.Load(plan, context.Job.Dataset, tables, Pulse);
        _windows = new BacktestWindows(Forecast, _rows.Fitted);
        _methods =
        [
            .. Forecast
                .Methods.Intersect(ForecastMethods.Global)
                .Select(method => new ForecastTrees(plan, Forecast, method, _rows.Covariates)),
        ];
        _total = 2L * _methods.Count * plan.Model.Trees!.NumIterations;
        Model = plan.Model with { Heads = [plan.Model.Heads[0] with { Task = Forecast }] };
    }

    public TrainingProgress Progress =>
        new()
        {
            Step = _iterations,
            TotalSteps = _total,
            Epoch = 1,
            Epochs = 1,
            ExamplesPerSecond = _clock.ExamplesPerSecond,
        };

    public double Seconds => _clock.Seconds;

    public IReadOnlyList<string> Notes { get; private set; } = [];

    public IReadOnlyList<TrainingWarning> Warnings => _warnings;

    public ModelPlan Model { get; }

    private ForecastPlan Forecast => _rows.Plan;

    public static ITrainingAttempt Create(
        AttemptContext context,
        TrainingPlan plan,
        CheckedTables tables
    ) => new ForecastTrainer(context, plan, tables);

    public bool Run()
    {
        var backtest = new Backtest(Forecast.ForBacktest(), _windows.Origins, Pulse);
        if (!BacktestTrees(backtest))
            return false;

        Combination[] ofOtherFold = [backtest.Fit(fold: 1), backtest.Fit(fold: 0)];
        _scores = new BacktestScores(backtest, _rows.Table, fold => ofOtherFold[fold]);
        _combination = backtest.Fit(fold: null);
        Notes =
        [
            .. ForecastNotes.Of(
                _rows,
                _windows,
                _scores,
                _combination,
                backtest.CountIntermittent(),
                Model.Inputs.Select(input => input.Column)
            ),
        ];
        _warnings.AddRange(
            new BacktestBlindSpots(Forecast, _rows.Fitted, _windows.Origins).Find(Pulse)
        );
        _backtestModel = new ForecastExporter(Model, ofOtherFold, _trees).ToOnnx();
        ReleaseTrees();

        var needed = _methods.FindAll(method => _combination.Uses(method.Method));
        _total = _iterations + ((long)needed.Count * _plan.Model.Trees!.NumIterations);
        foreach (var method in needed)
        {
            if (Train(method, method.Sample(_rows.Fitted, Forecast, Pulse)) is not { } trees)
                return false;
            _trees[method] = trees;
        }

        _total = _iterations;
        return true;
    }

    public IReadOnlyList<Evaluation> Evaluate()
    {
        List<(BacktestScores Scores, string Split)> splits =
        [
            (_scores, OutOfFoldPredictions.Split),
        ];
        if (_windows.TestOrigins() is [_, ..] origins)
        {
            var test = new Backtest(Forecast, origins, Pulse);
            foreach (var (method, trees) in _trees)
                test.Add(method.Method, method.Predict(trees, Forecast, origins, Pulse));
            splits.Add((new BacktestScores(test, _rows.Table, _ => _combination), "test"));
        }

        var evaluations = splits.ConvertAll(each =>
            each.Scores.ToEvaluation(each.Split, Model.Heads[0].Name)
        );
        _warnings.AddRange(
            splits
                .Zip(evaluations, (each, evaluation) =>
                    each.Scores.FindWarning(Forecast, evaluation)
                )
                .OfType<TrainingWarning>()
        );
        _context.Observer.OnProgress(
            Progress,
            evaluations.ConvertAll(each => new MetricPoint
            {
                Step = _iterations,
                Epoch = 1,
                Series = each.Split,
                ElapsedSeconds = Seconds,
                Values = each.Metrics,
            })
        );
        return evaluations;
    }

    public void Write(ModelFiles files)
    {
        var exporter = new ForecastExporter(Model, [_combination], _trees);
        files.Write(
            [exporter.ToParameters()],
            exporter.ToGolden(_rows),
            (
                StoredBacktests.ToArrays(
                    _scores.LatestWindows(),
                    _windows.ToFits(),
                    _backtestModel
                ),
                new("task", "forecast")
            )
        );
    }

    public void Dispose() => ReleaseTrees();

    private void ReleaseTrees()
    {
        foreach (var trees in _trees.Values)
            trees.Dispose();
        _trees.Clear();
    }

    /// <summary>Trains each tree method once, on the values before all windows. Returns false if the attempt was handed over.</summary>
    private bool BacktestTrees(Backtest backtest)
    {
        foreach (var method in _methods)
        {
            var rows = method.Sample(_windows.Before(), Forecast.ForBacktest(), Pulse);
            if (
                rows.Rows < ForecastTrees.MinRows
                && Forecast.Methods.Intersect(ForecastMethods.Local).Any()
            )
                continue;
            if (rows.Rows < ForecastTrees.MinRows)
                throw new InvalidInputException(
                    $"The values before the backtests give {rows.Rows} training rows, but trees need at least {ForecastTrees.MinRows}. Add history, or remove 'methods'."
                );

            var trees = Train(method, rows);
            if (trees is null)
                return false;
            _trees[method] = trees;
            backtest.Add(
                method.Method,
                method.Predict(trees, Forecast.ForBacktest(), backtest.Origins, Pulse)
            );
        }
        return true;
    }

    private FittedTrees? Train(ForecastTrees method, SplitTable rows) =>
        new TreeTrainer(
            method.ToPlan(),
            rows.Rows < MinParallelRows ? 1 : _context.Job.Cores,
            new TreesState()
        ).Fit(rows, validationRows: null, (_, _) =>
        {
            _context.Observer.Stop.ThrowIfCancellationRequested();
            _iterations++;
            _clock.Count(rows.Rows);
            _context.Observer.OnProgress(Progress, []);
            return !_context.Observer.HandOverRequested;
        });

    private void Pulse()
    {
        _context.Observer.Stop.ThrowIfCancellationRequested();
        _context.Observer.OnActivity();
    }
}
