using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>The methods' forecasts from some origins, beside the true values. It fits their combination and the intervals.</summary>
public sealed class Backtest
{
    private const int WeightRounds = 10;

    /// <summary>Neighboring steps share their interval until it rests on this many errors.</summary>
    private const int MinErrors = 300;

    private readonly ForecastPlan _plan;

    /// <summary>Computes the forecasts of the local methods.</summary>
    /// <param name="pulse">Called for each origin; may throw to stop.</param>
    public Backtest(ForecastPlan plan, IReadOnlyList<ForecastOrigin> origins, Action pulse)
    {
        (_plan, Origins) = (plan, origins);
        Points = new Point[origins.Sum(origin => origin.Steps().Count())];
        Forecasts = [.. ForecastMethods.All.Select(_ => Array.Empty<double>())];

        // The seasonal naive forecast is also the baseline.
        var methods = plan
            .Methods.Intersect(ForecastMethods.Local)
            .Union([ForecastMethod.SeasonalNaive])
            .ToList();
        methods.ForEach(method => Forecasts[(int)method] = new double[Points.Length]);

        var next = 0;
        foreach (var (number, origin) in origins.Index())
        {
            pulse();
            var window = origin.ToWindow(plan);
            var scale = SeriesMath.MeanChange(
                origin.Series.Values.AsSpan(0, origin.Position + 1),
                plan.Seasons[0]
            );
            foreach (var step in origin.Steps())
            {
                foreach (var method in methods)
                    Forecasts[(int)method][next] = window.Forecast(method, step);
                Points[next++] = new(
                    number,
                    step,
                    origin.Series.Values[origin.Position + step],
                    scale,
                    window.Spread(step)
                );
            }
        }
    }

    public IReadOnlyList<ForecastOrigin> Origins { get; }

    /// <summary>The scored values, origin by origin.</summary>
    internal Point[] Points { get; }

    /// <summary>By method, the forecast of each point; empty for a method without forecasts.</summary>
    internal double[][] Forecasts { get; }

    /// <summary>Adds a tree method's forecasts, in the order of the origins and their steps.</summary>
    public void Add(ForecastMethod method, double[] forecasts) =>
        Forecasts[(int)method] = forecasts;

    /// <summary>Fits the weights by greedy selection, and then the intervals.</summary>
    /// <param name="floor">See <see cref="Combination.Floor"/>.</param>
    /// <param name="seeksMean">Whether to minimize squared errors. Absolute errors would reward a forecast of 0 for intermittent demand.</param>
    /// <param name="fold">The fold to fit on; null for all origins.</param>
    public Combination Fit(double floor, bool seeksMean, int? fold = null)
    {
        int[] all = [.. Enumerable.Range(0, Points.Length)];
        var points = Array.FindAll(
            all,
            point =>
                (fold ?? Origins[Points[point].Origin].Fold) == Origins[Points[point].Origin].Fold
        );
        if (points.Length == 0)
            points = all;

        var combination = new Combination(
            ChooseWeights(
                Array.FindAll(points, point => Points[point].Scale > 0),
                floor,
                seeksMean
            ),
            floor
        );
        return Calibrate(combination, Array.FindAll(points, point => Points[point].Spread > 0));
    }

    private double[] ChooseWeights(int[] points, double floor, bool seeksMean)
    {
        var methods = _plan
            .Methods.Select(method => (int)method)
            .Where(method => Forecasts[method].Length > 0)
            .ToList();
        var (weights, sums) = (new double[Forecasts.Length], new double[Points.Length]);
        var (best, bestLoss) = (weights, double.PositiveInfinity);
        for (var round = 1; round <= WeightRounds; round++)
        {
            var (loss, next) = methods.Min(method => (LossOf(Forecasts[method], round), method));
            weights[next]++;
            foreach (var point in points)
                sums[point] += Forecasts[next][point];

            if (round == 1 || loss < bestLoss)
                (best, bestLoss) = ([.. weights.Select(count => count / round)], loss);
        }
        return best;

        double LossOf(double[] more, int count)
        {
            var loss = 0.0;
            foreach (var point in points)
            {
                var error =
                    Math.Abs(
                        Math.Max(floor, (sums[point] + more[point]) / count) - Points[point].Actual
                    ) / Points[point].Scale;
                loss += seeksMean ? error * error : error;
            }
            return loss;
        }
    }

    /// <summary>Takes the interval's ends from the quantiles of the errors, in units of each forecast's spread.</summary>
    private Combination Calibrate(Combination combination, int[] points)
    {
        var byStep = points.ToLookup(
            point => Points[point].Step,
            point =>
                (Points[point].Actual - combination.Combine(Forecasts, point))
                / Points[point].Spread
        );
        var (lower, upper) = (new double[_plan.Horizon], new double[_plan.Horizon]);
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
            (lower[step - 1], upper[step - 1]) = (
                Math.Min(0, errors[outside]),
                Math.Max(0, errors[^(outside + 1)])
            );
        }
        return combination with { Lower = lower, Upper = upper };
    }

    /// <summary>A scored value.</summary>
    /// <param name="Origin">The position among the origins.</param>
    /// <param name="Scale">The unit in which the weights are fitted: the mean absolute seasonal change before the origin. It is 0 or NaN if that is undefined.</param>
    [StructLayout(LayoutKind.Auto)]
    internal readonly record struct Point(
        int Origin,
        int Step,
        double Actual,
        double Scale,
        double Spread
    );
}
