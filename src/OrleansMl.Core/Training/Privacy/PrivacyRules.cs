using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;

namespace OrleansMl.Core.Training.Privacy;

/// <summary>Rejects the settings that DP-SGD cannot honor. Keys are allowed by name, so a new key is rejected until it has been reviewed.</summary>
internal static class PrivacyRules
{
    private const string Unsupported =
        "this setting cannot be combined with 'privacy'; remove one of them.";

    private static readonly string[] AllowedKeys =
    [
        "name",
        "model",
        "dataset",
        "time",
        "input_features",
        "output_features",
        "model_type",
        "combiner",
        "trainer",
        "checkpoints",
        "compute",
        "start_from",
        "promotion",
        "row_class",
        "privacy",
    ];

    private static readonly string[] AllowedTrainerKeys =
    [
        "optimizer",
        "schedule",
        "epochs",
        "max_steps",
        "batch_size",
        "evaluation_batch_size",
        "gradient_clipping",
        "augmentation",
        "seed",
        "threads",
        "log_every_steps",
    ];

    private static readonly string[] AllowedOutputKeys =
    [
        "type",
        "name",
        "column",
        "order",
        "weight",
        "loss",
        "preprocessing",
        "threshold",
        "positive_class",
    ];

    public static void Check(TrainingConfig config, DocumentParseContext reading)
    {
        if (config.Privacy is null)
            return;

        AllowOnly("", AllowedKeys, reading);
        AllowOnly("trainer.", AllowedTrainerKeys, reading);
        if (config.ModelType is not ModelType.Network)
            reading.ReportKey(
                "model_type",
                "differential privacy is available only for networks and linear models; remove model_type."
            );
        if (config.Trainer.Optimizer.Kind is OptimizerKind.Newton)
            reading.ReportKey(
                "trainer.optimizer.type",
                "differential privacy requires gradient descent; use adam or sgd."
            );

        if (config.Trainer.Optimizer.Keep)
            reading.ReportKey("trainer.optimizer.keep", Unsupported);

        foreach (var (i, output) in config.Outputs.Index())
        {
            var path = $"output_features[{i}]";
            AllowOnly($"{path}.", AllowedOutputKeys, reading);
            if (output.Type is FeatureType.Representation)
                reading.ReportKey(
                    $"{path}.type",
                    "a representation is trained by comparing rows with each other, which differential privacy does not allow."
                );
            if (output.Threshold is { Value: null })
                reading.ReportKey(
                    $"{path}.threshold",
                    "a threshold cannot be tuned with differential privacy, because it would come from single validation rows; set a fixed one, such as threshold: 0.2."
                );
            if (output.Loss.ClassWeights.Weighting is not ClassWeighting.None)
                reading.ReportKey(
                    $"{path}.loss.class_weights",
                    "class weights do not work with differential privacy, because clipping each row's gradient undoes the weighting. Remove the class weights, and set a decision threshold to favor the rare class."
                );
        }
    }

    private static void AllowOnly(string prefix, string[] allowed, DocumentParseContext reading)
    {
        var keys = reading
            .Places.Keys.Where(path => path.StartsWith(prefix, StringComparison.Ordinal))
            .Select(path => path[prefix.Length..].Split('.', '[')[0])
            .Where(key => key.Length > 0)
            .Except(allowed)
            .ToList();
        foreach (var key in keys)
            reading.ReportKey(prefix + key, Unsupported);
    }
}
