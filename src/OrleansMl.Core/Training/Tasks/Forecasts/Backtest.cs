using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Tasks.Forecasts.Methods;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>The methods' forecasts from some origins, beside the true values. It fits their combination and the intervals.</summary>
public sealed class Backtest
{
    private const int WeightRounds = 10;

    /// <summary>A method with a 9% larger loss has half the merit.</summary>
    private const int MeritPower = 8;

    /// <summary>A smaller weight is not worth training trees for.</summary>
    private const double MinWeight = 0.04;

    /// <summary>Neighboring steps share their interval until it rests on this many errors.</summary>
    private const int MinErrors = 300;

    /// <summary>A gain in squared error counts if it exceeds that of this many average points.</summary>
    private const double MinGain = 25;

    private static readonly ForecastMethod[] SmoothMethods =
    [
        ForecastMethod.ExponentialSmoothing,
        ForecastMethod.Theta,
        ForecastMethod.Arma,
    ];

    private readonly ForecastPlan _plan;

    /// <summary>Computes the forecasts of the local methods.</summary>
    /// <param name="pulse">Called for each origin; may throw to stop.</param>
    public Backtest(ForecastPlan plan, IReadOnlyList<ForecastOrigin> origins, Action pulse)
    {
        _plan = plan;
        Origins = origins;
        Points = new Point[origins.Sum(origin => origin.Steps().Count())];
        Forecasts = [.. ForecastMethods.All.Select(_ => Array.Empty<double>())];

        Baseline = new double[Points.Length];
        var methods = plan.Methods.Intersect(ForecastMethods.Local).ToList();
        methods.ForEach(method => Forecasts[(int)method] = new double[Points.Length]);

        var next = 0;
        foreach (var (number, origin) in origins.Index())
        {
            pulse();
            var series = origin.Adjust(plan);
            var window = series.Window;
            var index = origin.Series.First + origin.Position;
            var raw = new SeriesWindow(plan, origin.Series.Until(index), index);
            var scale = SeriesMath.MeanChange(
                origin.Series.Values.AsSpan(0, origin.Position + 1),
                plan.Seasons[0]
            );
            foreach (var step in origin.Steps())
            {
                var effects = series.At(origin.Position + step);
                Baseline[next] = raw.Forecast(ForecastMethod.SeasonalNaive, step);
                foreach (var method in methods)
                    Forecasts[(int)method][next] = effects.Apply(window.Forecast(method, step));
                Points[next++] = new(
                    number,
                    step,
                    origin.Series.Values[origin.Position + step],
                    scale,
                    effects.Factor * window.Spread(step),
                    series.Floor,
                    series.IsIntermittent,
                    series.FindInterval(step)?.Widen(series.KnownAt(origin.Position + step))
                );
            }
        }
    }

    public IReadOnlyList<ForecastOrigin> Origins { get; }

    /// <summary>The scored values, origin by origin.</summary>
    internal Point[] Points { get; }

    /// <summary>By method, the forecast of each point; empty for a method without forecasts.</summary>
    internal double[][] Forecasts { get; }

    /// <summary>The seasonal naive forecast of each point, from the raw values.</summary>
    internal double[] Baseline { get; }

    /// <summary>Counts the series that are intermittent in their latest window.</summary>
    public int CountIntermittent() =>
        Points
            .DistinctBy(point => Origins[point.Origin].Series.Key)
            .Count(point => point.IsIntermittent);

    /// <summary>Adds a tree method's forecasts, in the order of the origins and their steps.</summary>
    public void Add(ForecastMethod method, double[] forecasts) =>
        Forecasts[(int)method] = forecasts;

    /// <summary>Fits the weights by greedy selection, and then the intervals.</summary>
    /// <param name="fold">The fold to fit on; null for all origins.</param>
    public Combination Fit(int? fold) =>
        new(Fit(fold, isIntermittent: false), Fit(fold, isIntermittent: true));

    /// <summary>Returns a point's combined forecast.</summary>
    internal double Combine(Blend blend, int point) =>
        Math.Max(Points[point].Floor, blend.Combine(Forecasts, point));

    private Blend Fit(int? fold, bool isIntermittent)
    {
        int[] all = [.. Enumerable.Range(0, Points.Length)];
        var ofFold = Prefer(all, point => fold is null || Origins[point.Origin].Fold == fold);
        var scored = Prefer(Array.FindAll(ofFold, i => Points[i].Scale > 0), point =>
            point.IsIntermittent == isIntermittent
        );
        var methods = _plan.Methods.Where(method => Forecasts[(int)method].Length > 0).ToList();

        // A series can change its kind after training, so a kind without errors borrows those of the other. The trees never saw it.
        if (
            scored is [var first, ..]
            && Points[first].IsIntermittent != isIntermittent
            && methods.Exists(ForecastMethods.Local.Contains)
        )
            methods.RemoveAll(ForecastMethods.Global.Contains);

        var blend = new Blend(
            ChooseWeights(
                methods.ConvertAll(method => (int)method),
                scored,
                seeksMean: isIntermittent
            )
        );
        var varying = Prefer(Array.FindAll(ofFold, i => Points[i].Spread > 0), point =>
            point.Empirical is null
        );
        return Calibrate(blend, Prefer(varying, point => point.IsIntermittent == isIntermittent));

        int[] Prefer(int[] points, Predicate<Point> condition) =>
            Array.FindAll(points, i => condition(Points[i])) is [_, ..] found ? found : points;
    }

    /// <param name="seeksMean">Whether to minimize squared errors. Absolute errors would reward a forecast of 0 for intermittent demand.</param>
    private double[] ChooseWeights(List<int> methods, int[] points, bool seeksMean)
    {
        var weights = new double[Forecasts.Length];
        var sums = new double[Points.Length];
        var best = weights;
        var bestLoss = double.PositiveInfinity;
        var alone = methods.ToDictionary(method => method, method => LossOf(Forecasts[method], 1));
        for (var round = 1; round <= WeightRounds; round++)
        {
            var (loss, next) = methods.Min(method => (LossOf(Forecasts[method], round), method));
            weights[next]++;
            foreach (var point in points)
                sums[point] += Forecasts[next][point];

            if (round == 1 || loss < bestLoss)
            {
                best = [.. weights.Select(count => count / round)];
                bestLoss = loss;
            }
        }
        if (alone.Values.Min() is not (> 0 and < double.PositiveInfinity))
            return best;
        if (!seeksMean)
            return Shrink(best, alone);

        // Rare sales are mostly noise, so a combination must clearly beat the best smooth method.
        var smooth = methods.MinBy(method =>
            (!SmoothMethods.Contains((ForecastMethod)method), alone[method])
        );
        return bestLoss < alone[smooth] * (1 - (MinGain / points.Length))
            ? best
            : [.. best.Select((_, method) => method == smooth ? 1.0 : 0)];

        double LossOf(double[] more, int count)
        {
            var loss = 0.0;
            foreach (var point in points)
            {
                var error =
                    Math.Abs(
                        Math.Max(Points[point].Floor, (sums[point] + more[point]) / count)
                            - Points[point].Actual
                    ) / Points[point].Scale;
                loss += seeksMean ? error * error : error;
            }
            return loss;
        }
    }

    /// <summary>Greedy selection fits the noise of few windows, so half of the weight follows each method's own loss.</summary>
    private static double[] Shrink(double[] selected, Dictionary<int, double> losses)
    {
        var least = losses.Values.Min();
        double[] merits =
        [
            .. selected.Select(
                (_, method) =>
                    losses.TryGetValue(method, out var loss)
                        ? Math.Pow(least / loss, MeritPower)
                        : 0
            ),
        ];
        double[] weights =
        [
            .. selected
                .Zip(merits, (weight, merit) => (weight + (merit / merits.Sum())) / 2)
                .Select(weight => weight < MinWeight ? 0 : weight),
        ];
        return Array.ConvertAll(weights, weight => weight / weights.Sum());
    }

    /// <summary>Takes the interval's ends from the quantiles of the errors, in units of each forecast's spread.</summary>
    private Blend Calibrate(Blend blend, int[] points)
    {
        var byStep = points.ToLookup(
            point => Points[point].Step,
            point => (Points[point].Actual - Combine(blend, point)) / Points[point].Spread
        );
        var lower = new double[_plan.Horizon];
        var upper = new double[_plan.Horizon];
        var reach = Math.Min(
            _plan.Horizon,
            (int)((long)MinErrors * _plan.Horizon / Math.Max(1, points.Length) / 2)
        );
        for (var step = 1; step <= _plan.Horizon; step++)
        {
            double[] errors =
            [
                .. Enumerable
                    .Range(step - reach, (2 * reach) + 1)
                    .SelectMany(other => byStep[other])
                    .Order(),
            ];
            if (errors.Length == 0)
                errors = [.. byStep.SelectMany(each => each).DefaultIfEmpty().Order()];

            // The ranks of split conformal prediction, which widen the interval when errors are few.
            var outside = Math.Max(0, (int)((errors.Length + 1) * (1 - _plan.Interval) / 2) - 1);
            lower[step - 1] = Math.Min(0, errors[outside]);
            upper[step - 1] = Math.Max(0, errors[^(outside + 1)]);
        }
        return blend with { Lower = lower, Upper = upper };
    }

    /// <summary>A scored value.</summary>
    /// <param name="Origin">The position among the origins.</param>
    /// <param name="Scale">The unit in which the weights are fitted: the mean absolute seasonal change before the origin. It is 0 or NaN if that is undefined.</param>
    /// <param name="Empirical">The interval of a value that is often 0; null if the errors give the interval.</param>
    [StructLayout(LayoutKind.Auto)]
    internal readonly record struct Point(
        int Origin,
        int Step,
        double Actual,
        double Scale,
        double Spread,
        double Floor,
        bool IsIntermittent,
        EmpiricalInterval? Empirical
    );
}
