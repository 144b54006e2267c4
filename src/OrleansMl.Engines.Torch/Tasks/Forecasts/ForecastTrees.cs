using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts.Effects;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Tasks.Forecasts;

/// <summary>
/// The rows of one tree method. The trees forecast directly: the step is a feature, and no forecast feeds another. A row's forecast
/// therefore needs only its own covariates.
/// </summary>
/// <param name="plan">The run's plan, whose inputs are the covariates.</param>
/// <param name="forecast">The completed plan of the forecast.</param>
/// <param name="method">The method.</param>
/// <param name="covariates">The encoded covariates of the dataset's rows; null if there are none.</param>
internal sealed class ForecastTrees(
    TrainingPlan plan,
    ForecastPlan forecast,
    ForecastMethod method,
    TrainingTables? covariates
)
{
    /// <summary>Fewer rows cannot train useful trees.</summary>
    public const int MinRows = 100;

    // Neighboring values give nearly the same rows, so a large table is sampled.
    private const int UsualRows = 60_000;
    private const int MaxRows = 200_000;
    private const int ValuesPerRow = 5;

    /// <summary>In a small table, each value is forecast from up to this many origins.</summary>
    private const int MaxRepeats = 4;

    /// <summary>One origin's summary serves several steps.</summary>
    private const int StepsPerOrigin = 8;

    /// <summary>After a nearly constant window, a target can be thousands of scales away.</summary>
    private const float MaxTarget = 30;

    private const float HuberDelta = 0.5f;
    private const int ChunkRows = 16_384;

    /// <summary>Origins are sampled at random, so there may be more rows than wanted.</summary>
    private const double CapacityFactor = 1.1;

    private const int SpareRows = 1_000;

    private readonly int _covariates = plan.Model.Inputs.Sum(input => input.Width);
    private readonly int _features = SeriesWindow.CountFeatures(forecast);

    /// <summary>The effect of the known columns is the last feature, so that the trees can correct it.</summary>
    private bool ReadsEffect => forecast.Regressors is not null;

    public ForecastMethod Method => method;

    /// <summary>Returns the plan of the trees, which read the covariates and then the history's features.</summary>
    public TrainingPlan ToPlan()
    {
        var width = _features + (ReadsEffect ? 1 : 0);
        var history = new VectorTransform(
            width,
            new float[width],
            [.. Enumerable.Repeat(1f, width)]
        );
        var name = forecast.HistoryInput();
        var head = plan.Model.Heads[0] with
        {
            Task = null,
            Loss = LossKind.Huber,
            HuberDelta = HuberDelta,
        };
        return plan with
        {
            Model = plan.Model with
            {
                Inputs = [.. plan.Model.Inputs, new InputPlan(name, name, history, [], width)],
                Heads = [head],
            },
        };
    }

    /// <summary>Draws training rows from the first values of each series.</summary>
    /// <param name="fitted">The plan whose priors were estimated on those values.</param>
    /// <param name="pulse">Called for each series.</param>
    public SplitTable Sample(
        IReadOnlyList<(TimeSeries Series, int Length)> series,
        ForecastPlan fitted,
        Action pulse
    )
    {
        var minHistory = forecast.MinHistory();
        var values = series.Sum(each => (long)Math.Max(0, each.Length - minHistory));
        var wanted = Math.Min(
            Math.Clamp(values / ValuesPerRow, UsualRows, MaxRows),
            values * Math.Min(MaxRepeats, forecast.Horizon)
        );
        var steps = Math.Min(StepsPerOrigin, forecast.Horizon);
        var share = (double)wanted / steps / Math.Max(1, values);

        var table = Allocate((int)(CapacityFactor * wanted) + SpareRows);
        var random = SplitMix64.For(plan.Trainer.Seed, RandomPurpose.Origins, 0);
        var rows = 0;
        foreach (var (each, length) in series)
        {
            pulse();
            AdjustedSeries? adjusted = null;
            for (
                var position = minHistory - 1;
                position < length - 1 && rows + steps <= table.Rows;
                position++
            )
            {
                if (random.NextDouble() >= share)
                    continue;

                var origin = new ForecastOrigin(each, position, length, Fold: 0);
                adjusted ??= new(fitted, each, each.First + length - 1);
                var window = adjusted.WindowAt(position);
                var shift = random.NextDouble();
                for (var i = 0; i < steps && window.ScaleOf(method) > 0; i++)
                {
                    var step = 1 + (int)((i + shift) * forecast.Horizon / steps);
                    if (position + step >= length || double.IsNaN(each.Values[position + step]))
                        continue;

                    var target =
                        (adjusted.Values.Span[position + step] - window.AnchorOf(method, step))
                        / window.ScaleOf(method);
                    ((TargetColumn.Number)table.Targets[0]).Values[rows][0] = (float)
                        Math.Clamp(target, -MaxTarget, MaxTarget);
                    Write(origin, adjusted, window, step, FeaturesOf(table, rows++));
                }
            }
        }
        return table.First(rows);
    }

    /// <summary>Forecasts the steps of some origins, in order.</summary>
    public double[] Predict(
        FittedTrees trees,
        ForecastPlan fitted,
        IReadOnlyList<ForecastOrigin> origins,
        Action pulse
    )
    {
        List<double> forecasts = [];
        var table = Allocate(ChunkRows);
        List<(double Anchor, double Scale)> units = [];
        foreach (var chunk in origins.Chunk(ChunkRows / forecast.Horizon))
        {
            pulse();
            units.Clear();
            foreach (var origin in chunk)
            {
                var adjusted = origin.Adjust(fitted);
                var window = adjusted.Window;
                foreach (var step in origin.Steps())
                {
                    Write(origin, adjusted, window, step, FeaturesOf(table, units.Count));
                    var effects = adjusted.At(origin.Position + step);
                    units.Add(
                        (
                            effects.Apply(window.AnchorOf(method, step)),
                            effects.Factor * window.ScaleOf(method)
                        )
                    );
                }
            }
            forecasts.AddRange(
                trees
                    .Predict(table, 0, units.Count)[0]
                    .Values.Zip(units, (value, unit) => unit.Anchor + (unit.Scale * value))
            );
        }
        return [.. forecasts];
    }

    /// <summary>Forecasts one row of <see cref="HistoryFeatures"/>, before the effect of the known columns is restored.</summary>
    public double Predict(
        FittedTrees trees,
        ReadOnlySpan<double> history,
        ReadOnlySpan<float> known,
        double effect
    )
    {
        var table = Allocate(1);
        var row = FeaturesOf(table, 0);
        var block = history[HistoryFeatures.PositionOf(method, forecast)..];
        known.CopyTo(row);
        if (ReadsEffect)
            row[^1] = (float)effect;
        for (var i = 0; i < _features; i++)
            row[_covariates + i] = (float)block[2 + i];

        return block[0] + (block[1] * trees.Predict(table, 0, 1)[0].Values[0]);
    }

    public static Span<float> FeaturesOf(SplitTable table, int row) =>
        ((FeatureColumn.Dense)table.Features[0]).Values[row];

    private SplitTable Allocate(int rows) => TableLoader.Allocate(ToPlan().Model, "train", rows);

    private void Write(
        ForecastOrigin origin,
        AdjustedSeries adjusted,
        SeriesWindow window,
        int step,
        Span<float> features
    )
    {
        var position = origin.Position + step;
        if (covariates is not null)
        {
            var (split, number) = origin.Series.Rows[position];
            FeaturesOf(
                    split == 0 ? covariates.Train
                        : split == 1 ? covariates.Validation
                        : covariates.Test,
                    number - 1
                )
                .CopyTo(features);
        }
        window.WriteFeatures(method, step, features[_covariates..]);
        if (ReadsEffect)
            features[^1] = (float)adjusted.EffectAt(position);
    }
}
