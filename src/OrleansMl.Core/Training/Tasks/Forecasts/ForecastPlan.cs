using System.IO.Hashing;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks.Forecasts.Effects;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>A forecast of many series. Training adds the <see cref="Grid"/>, and the seasons and lags that were not configured.</summary>
/// <param name="Keys">The inputs that name a row: its time, and then its series.</param>
/// <param name="Target">The column to forecast.</param>
/// <param name="Horizon">The most steps from an origin to a forecast.</param>
public sealed record ForecastPlan(IReadOnlyList<TensorSignature> Keys, string Target, int Horizon)
    : TaskPlan
{
    private const int MinRecentLags = 8;
    private const int MaxRecentLags = 24;
    private const int SeasonalLags = 7;
    private const int DaysPerYear = 365;

    /// <summary>The nominal coverage of the interval.</summary>
    public required double Interval { get; init; }

    /// <summary>The methods that are compared.</summary>
    public required IReadOnlyList<ForecastMethod> Methods { get; init; }

    /// <summary>One or two periods, the shorter first. The baseline uses the first.</summary>
    public required IReadOnlyList<int> Seasons { get; init; }

    public required IReadOnlyList<int> Lags { get; init; }

    /// <summary>The configured number of backtest windows, or null.</summary>
    public int? Backtests { get; init; }

    public GapValue Gaps { get; init; }

    /// <summary>Whether nothing says that gaps are unknown rather than 0, so that a forecast must not depend on that.</summary>
    public bool AssumesGaps { get; init; }

    public DuplicateRule Duplicates { get; init; }

    /// <summary>The configured step, or null.</summary>
    public string? Step { get; init; }

    /// <summary>The configured time zone, or null.</summary>
    public string? TimeZone { get; init; }

    /// <summary>The time column's <see cref="DatasetColumn.TimeZone"/>.</summary>
    public string? ImportedTimeZone { get; init; }

    public TimeGrid? Grid { get; init; }

    /// <summary>Whether the training rows span enough years for the trees to read the date within the year.</summary>
    public bool HasYears { get; init; }

    /// <summary>
    /// Whether the history input has each series' floor, intermittency and effects, and the methods after the trees. Training always
    /// sets it, but a stored model may have the shorter input.
    /// </summary>
    public bool AdjustsSeries { get; init; }

    /// <summary>Whether the history input ends with the interval of a step that is often 0. It needs <see cref="AdjustsSeries"/>.</summary>
    public bool HasEmpiricalIntervals { get; init; }

    /// <summary>Whether each daily or weekly series is searched for a <see cref="YearlySeason"/>.</summary>
    public bool HasYearlySeason { get; init; }

    /// <summary>The known columns that are read with the history; null without <see cref="AdjustsSeries"/>.</summary>
    public IReadOnlyList<KnownColumn>? Known { get; init; }

    /// <summary>The terms of the regression on those columns; null if there are none.</summary>
    public IReadOnlyList<Regressor>? Regressors { get; init; }

    public EffectPriors? Priors { get; init; }

    /// <summary>The priors of the values before the backtest windows.</summary>
    public EffectPriors? BacktestPriors { get; init; }

    internal override TableTask Descriptor => (TableTask)TaskRegistry.Get(FeatureType.Forecast);

    /// <summary>Returns the names of the interval's ends and of the note, which follow the forecast.</summary>
    public static (string Lower, string Upper, string Note) OutputsAfter(string output) =>
        ($"{output}_lower", $"{output}_upper", $"{output}_note");

    /// <summary>
    /// Returns the name of the input that the cluster computes from each row's history. The name covers all that gives the input its
    /// meaning, so that a shadow version never reads values that were computed for another.
    /// </summary>
    public string HistoryInput()
    {
        var meaning = string.Join(
            '/',
            Target,
            Horizon,
            Grid?.Unit,
            Grid?.Step,
            HasYears,
            Gaps,
            string.Join(',', Seasons),
            string.Join(',', Lags)
        );
        if (AdjustsSeries)
            meaning += string.Join(
                '/',
                HasYearlySeason,
                string.Join(',', Methods),
                string.Join(',', Known?.Select(column => column.Input.Column) ?? []),
                string.Join(
                    ',',
                    Priors
                        ?.Additive.Means.Select(BitConverter.DoubleToInt64Bits)
                        .Select(bits => $"{bits:x}")
                        ?? []
                )
            );
        if (HasEmpiricalIntervals)
            meaning += $"/{BitConverter.DoubleToInt64Bits(Interval):x}";
        return $"history_{XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(meaning)):x8}";
    }

    /// <summary>Returns the number of values that a series needs before it is scored or trained on.</summary>
    public int MinHistory() => Math.Max(Seasons[0] + 1, 3);

    /// <summary>Returns whether another plan forecasts the same column of the same series at the same times.</summary>
    public bool HasSeriesOf(ForecastPlan other) =>
        Columns().SequenceEqual(other.Columns())
        && Grid!.Unit == other.Grid!.Unit
        && Grid.Step == other.Grid.Step
        && Grid.OffsetOf(other.Grid) is not null;

    /// <summary>Returns whether another plan turns the same rows into the same values.</summary>
    public bool ReadsRowsLike(ForecastPlan other) =>
        Gaps == other.Gaps && Duplicates == other.Duplicates;

    /// <summary>Returns the keys that hold the time.</summary>
    public IReadOnlyList<TensorSignature> TimeInputs() =>
        [Keys[0], .. Keys.Where(key => key.ContinuesTime)];

    /// <summary>Returns the keys that identify a series.</summary>
    public IReadOnlyList<TensorSignature> SeriesInputs() =>
        [.. Keys.Skip(1).Where(key => !key.ContinuesTime)];

    /// <summary>Returns the columns of the history: the time, the series columns and the target.</summary>
    public IReadOnlyList<string> Columns() =>
        [.. Keys.Select(key => key.Column ?? key.Name), Target];

    /// <summary>Returns whether a dataset's splits are periods of these series. A forecast ignores other splits.</summary>
    public bool UsesSplitsOf(DatasetManifest dataset) =>
        dataset.Splits.Time == Columns()[0] && dataset.Splits.Group is null;

    /// <summary>Completes the plan from the series that it is trained on.</summary>
    public ForecastPlan Complete(TimeGrid grid, IReadOnlyList<ReadOnlyMemory<double>> series)
    {
        var seasons = Seasons.Count > 0 ? Seasons : SeasonDetection.Find(series, grid);
        var longest = series.Max(values => values.Length);
        var first = Enumerable.Range(1, Math.Clamp(2 * seasons[0], MinRecentLags, MaxRecentLags));
        return this with
        {
            Grid = grid,
            Seasons = seasons,
            Lags =
                Lags.Count > 0
                    ? Lags
                    :
                    [
                        .. first.Union(
                            Enumerable.Range(1, SeasonalLags).Select(cycle => cycle * seasons[0])
                        ),
                    ],
            HasYearlySeason =
                YearlySeason.AppliesTo(grid)
                && (Seasons.Count == 0 || Seasons[^1] >= YearlySeason.CountSteps(grid) - 2),
            HasYears = YearlySeason.AppliesTo(grid)
                ? longest >= YearlySeason.MinYears * YearlySeason.CountSteps(grid)
                : longest * grid.Length() >= 2 * DaysPerYear * TimeGrid.Day,
        };
    }

    /// <summary>Adds the effects of the known columns to a completed plan, and drops a yearly season that no series shows.</summary>
    /// <param name="series">Each series, with the number of its values before the test rows.</param>
    /// <param name="pulse">Called for each series; may throw to stop.</param>
    /// <exception cref="Contracts.InvalidInputException">No series is long enough for a backtest.</exception>
    public ForecastPlan FitEffects(
        IReadOnlyList<(TimeSeries Series, int Length)> series,
        Action pulse
    )
    {
        // Alone, this method is asked for as a baseline.
        if (Methods is [ForecastMethod.SeasonalNaive])
            return this with { HasYearlySeason = false };

        var plan = this;
        if (Known is not null && Regressor.Choose(this, series) is [_, ..] terms)
        {
            plan = plan with { Regressors = terms };
            plan = plan with
            {
                Priors = EffectPriors.Fit(plan, series, pulse),
                BacktestPriors = EffectPriors.Fit(
                    plan,
                    new BacktestWindows(plan, series).Before(),
                    pulse
                ),
            };
        }
        return plan with { HasYearlySeason = HasYearlySeason && series.Any(ShowsYear) };

        bool ShowsYear((TimeSeries Series, int Length) each)
        {
            pulse();
            return each.Length > 0
                && new AdjustedSeries(
                    plan,
                    each.Series,
                    each.Series.First + each.Length - 1
                ).HasYearlySeason;
        }
    }

    /// <summary>Returns the plan without the effects that were estimated on the backtest windows.</summary>
    public ForecastPlan ForBacktest() => this with { Priors = BacktestPriors };

    /// <summary>Returns the number of values that the lags and the yearly season read.</summary>
    internal int CountNeededValues() =>
        Math.Max(
            Lags.Max(),
            HasYearlySeason ? (int)(YearlySeason.MaxYears * YearlySeason.CountSteps(Grid!)) : 0
        );

    internal override ModelSignature Describe(HeadPlan head, IReadOnlyList<TensorSignature> inputs)
    {
        var history = new TensorSignature
        {
            Name = HistoryInput(),
            Datatype = "FP64",
            Shape = [-1, Grid is null ? -1 : HistoryFeatures.WidthOf(this)],
            AllowsMissing = true,
            Optional = true,
        };
        var (lower, upper, note) = OutputsAfter(head.Name);
        return new()
        {
            Inputs = [.. Keys, .. inputs, history],
            Outputs =
            [
                Output(head, "FP64"),
                Output(lower, "FP64") with
                {
                    Auxiliary = true,
                },
                Output(upper, "FP64") with
                {
                    Auxiliary = true,
                },
                Output(note, "BYTES") with
                {
                    Auxiliary = true,
                },
            ],
            Task = "regression",
            Horizon = Horizon,
            TimeStep = Grid?.Describe(),
        };
    }
}
