using System.Globalization;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Architectures.SmallTables;

/// <summary>
/// The optimizer's defaults for a network that is trained from scratch on a small table. With the usual ones, it underfits if it gets few
/// steps, and memorizes the rows if it gets many.
/// </summary>
internal static class SmallTableDefaults
{
    private const int MaxRows = 999;
    private const string RateKey = "trainer.optimizer.learning_rate";
    private const string DecayKey = "trainer.optimizer.weight_decay";
    private const string ScheduleKey = "trainer.schedule";

    // Adam moves a weight by about the learning rate per step, so rate × steps bounds how far the weight can get from its random start.
    private const double RateTimesSteps = 30;
    private const double MinRate = 0.01;

    // Higher rates leave units of a hidden layer permanently inactive, the sooner the wider the layer is.
    private const double MaxRate = 0.3;

    // L2 penalties relative to the sum of the rows' losses, as with Newton's method. Without one, separable classes drive the weights to infinity.
    private const double RegressionPenalty = 0.4;
    private const double ClassificationPenalty = 1.5;

    /// <summary>Replaces the usual defaults. A configuration that sets the learning rate has been tuned without these, and is left alone.</summary>
    /// <param name="config">The configuration, with its epochs and batch size decided.</param>
    /// <param name="chosen">The keys that were decided so far.</param>
    /// <param name="rows">The number of training rows.</param>
    public static (TrainingConfig, IReadOnlyList<ChosenKey>) Apply(
        TrainingConfig config,
        IReadOnlyList<ChosenKey> chosen,
        long rows
    )
    {
        if (!AppliesTo(config, rows))
            return (config, chosen);

        var trainer = config.Trainer;
        var optimizer = trainer.Optimizer with { LearningRate = ChooseRate(config, rows) };
        List<ChosenKey> keys =
        [
            .. chosen.Where(key => key.Path != RateKey),
            KeyOf(RateKey, optimizer.LearningRate),
        ];

        // AdamW's decay is not a penalty on the loss, and has another scale.
        if (optimizer.Kind is OptimizerKind.Adam && !config.HasKey(DecayKey))
        {
            var penalty = config.Outputs.All(output => output.Type is FeatureType.Number)
                ? RegressionPenalty
                : ClassificationPenalty;
            optimizer = optimizer with { WeightDecay = Math.Round(penalty / rows, 5) };
            keys.Add(KeyOf(DecayKey, optimizer.WeightDecay));
        }

        // At a constant high rate, the last batches would decide the weights.
        if (!config.HasKey($"{ScheduleKey}.type"))
        {
            trainer = trainer with
            {
                Schedule = trainer.Schedule with { Kind = ScheduleKind.Cosine },
            };
            keys.Add(new ChosenKey($"{ScheduleKey}.type", "cosine"));
        }

        return (config with { Trainer = trainer with { Optimizer = optimizer } }, keys);
    }

    private static bool AppliesTo(TrainingConfig config, long rows) =>
        config.Workers is null
        && rows is > 0 and <= MaxRows
        && config.Trainer.Optimizer.Kind is not OptimizerKind.Sgd
        && !config.HasKey(RateKey)
        && config.Inputs.All(input =>
            input.Type
                is FeatureType.Number
                    or FeatureType.Category
                    or FeatureType.Binary
                    or FeatureType.Date
        );

    private static double ChooseRate(TrainingConfig config, long rows)
    {
        var steps = Math.Max(1, TrainingSteps.Total(config.Trainer, rows));
        var widest = config
            .Inputs.SelectMany(input => input.Encoder.Hidden)
            .Concat(config.Combiner.Hidden)
            .DefaultIfEmpty(1)
            .Max();
        var rate = Math.Min(Math.Max(RateTimesSteps / steps, MinRate), MaxRate / Math.Sqrt(widest));
        return Math.Round(rate, 4);
    }

    private static ChosenKey KeyOf(string path, double value) =>
        new(path, value.ToString(CultureInfo.InvariantCulture));
}
