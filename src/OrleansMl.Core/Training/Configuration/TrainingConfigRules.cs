using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Validates constraints that span several keys.</summary>
internal static class TrainingConfigRules
{
    public static void Check(TrainingConfig config, DocumentParseContext reading)
    {
        if (
            config.Task?.Accepts("input_features") is not false
            && !reading.Places.ContainsKey("input_features")
        )
            reading.ReportKey(
                "",
                "the key 'input_features' is missing: expected 'all' for every suitable column, or a list of features."
            );
        CheckNames(config, reading);
        for (var i = 0; i < config.Inputs.Count; i++)
            CheckInput(config.Inputs[i], $"input_features[{i}]", reading);
        CheckTrainer(config, reading);
        CheckStart(config, reading);
        RepresentationRules.Check(config, reading);
        Times.OutcomesRules.Check(config, reading);
        config.Task?.Check(config, reading);
        Privacy.PrivacyRules.Check(config, reading);
        ModelKindRules.Check(config with { Places = reading.Places }, reading);
        if (config.Promotion is { } promotion)
            CheckPromotion(promotion, RegisteredMetricsOf(config), reading);
    }

    private static void CheckNames(TrainingConfig config, DocumentParseContext reading)
    {
        var names = new Dictionary<string, string>();
        var outputs = new Dictionary<string, string>();
        for (var i = 0; i < config.Inputs.Count; i++)
            CheckName(config.Inputs[i].Name, $"input_features[{i}]");
        for (var i = 0; i < config.Outputs.Count; i++)
        {
            var output = config.Outputs[i];
            var path = $"output_features[{i}]";

            // An objective names no served tensor, and a language model may predict its own input.
            if (TaskRegistry.Find(output.Type) is GraphTask)
                continue;

            CheckName(output.Name, path);
            if (output.Type is FeatureType.Representation)
                continue;
            // A column may have several quantile outputs, which form a prediction interval.
            if (!outputs.TryAdd(output.Column, path) && output.Loss.Kind is not LossKind.Quantile)
            {
                reading.ReportKey(
                    path,
                    "column",
                    $"the column '{output.Column}' is already the target of {outputs[output.Column]}."
                );
            }
            var input = config.Inputs.ToList().FindIndex(f => f.Column == output.Column);
            if (input >= 0)
            {
                reading.ReportKey(
                    path,
                    "column",
                    $"the column '{output.Column}' is also an input (input_features[{input}]), which would leak the target to the model."
                );
            }
        }

        // Neither an output's name nor its suffixed form may collide with another tensor name.
        for (var i = 0; i < config.Outputs.Count; i++)
        {
            var name = config.Outputs[i].Name;
            var probabilities = config.Outputs[i].Type switch
            {
                FeatureType.Category or FeatureType.Ordinal => ModelOutputs.ProbabilitiesName(name),
                FeatureType.Binary => ModelOutputs.ProbabilityName(name),
                _ => null,
            };
            if (probabilities is not null)
                CheckName(probabilities, $"output_features[{i}]");
        }

        void CheckName(string name, string path)
        {
            if (!names.TryAdd(name, path))
            {
                reading.ReportKey(
                    path,
                    "name",
                    $"the name '{name}' is already used by {names[name]}; input and output names must be unique."
                );
            }
        }
    }

    private static void CheckInput(
        InputFeatureConfig input,
        string path,
        DocumentParseContext reading
    )
    {
        if (
            input.Preprocessing
            is TextPreprocessing { VocabularySize: not null }
                and ({ Places: not null } or { Weighting: TextWeighting.Binary })
        )
        {
            reading.ReportKey(
                path + ".preprocessing",
                "vocabulary_size",
                "a vocabulary cannot be combined with 'hash_buckets' or 'weighting: binary'; remove one of them."
            );
        }
        if (
            input.Encoder is ImageEncoder { Kind: EncoderKind.Cnn, KernelSize: var kernel }
            && kernel % 2 == 0
        )
        {
            reading.ReportKey(
                path + ".encoder",
                "kernel_size",
                $"expected an odd number from 1 to 15, got {kernel}."
            );
        }
    }

    private static void CheckTrainer(TrainingConfig config, DocumentParseContext reading)
    {
        var trainer = config.Trainer;
        if (trainer.Optimizer is { Nesterov: true, Momentum: 0 })
        {
            reading.ReportKey(
                "trainer.optimizer",
                "nesterov",
                "Nesterov momentum requires 'momentum' to be above 0, for example momentum: 0.9."
            );
        }
        if (
            trainer.Augmentation is not null
            && config.InputsExcept is null
            && config.Inputs.All(i => i.Type is not FeatureType.Image)
        )
        {
            reading.ReportKey(
                "trainer",
                "augmentation",
                "augmentation applies only to images, but no input feature has type image; remove this setting."
            );
        }
        if (trainer.EarlyStopping is { } early)
        {
            var known = MetricNames.For(config);
            if (!known.Contains(early.Metric))
            {
                reading.ReportKey(
                    "trainer.early_stopping",
                    "metric",
                    $"'{early.Metric}' is not a validation metric of the model's outputs{NearestName.Hint(early.Metric, known)}"
                );
            }
        }
        if (trainer.Schedule.WarmupSteps > 0 && trainer.Schedule.WarmupSteps >= trainer.MaxSteps)
        {
            reading.ReportKey(
                "trainer.schedule",
                "warmup_steps",
                $"expected fewer warm-up steps than max_steps ({trainer.MaxSteps:N0}), got {trainer.Schedule.WarmupSteps:N0}: the learning rate would never reach its peak."
            );
        }
    }

    private static void CheckStart(TrainingConfig config, DocumentParseContext reading)
    {
        if (config.Online is not null)
        {
            foreach (
                var (path, key, isThere) in new[]
                {
                    ("", "workers", config.Workers is not null),
                    ("", "rows", config.Rows is TrainingRowScope.New),
                    ("trainer", "early_stopping", config.Trainer.EarlyStopping is not null),
                }
            )
            {
                if (isThere)
                    reading.ReportKey(
                        path,
                        key,
                        "this setting does not apply to online training, which processes events as they arrive; remove either this setting or 'online'."
                    );
            }
        }
        if (config.Rows is TrainingRowScope.New && config.StartFrom is null)
            reading.ReportKey(
                "",
                "rows",
                "'rows: new' requires an earlier model version to determine which rows are new; set start_from."
            );
        if (config.StartFrom is { IfThere: true, Fallback: not null })
            reading.ReportKey(
                "start_from",
                "fallback",
                "this setting cannot be combined with 'optional', which trains from scratch instead; remove one of them."
            );
        if (config.Distillation > 0 && config.StartFrom is null)
            reading.ReportKey(
                "",
                "distillation",
                "distillation requires a teacher model; set start_from to a model version."
            );
        if (
            config
            is { HalfLife: not null }
                and ({ Rows: TrainingRowScope.New } or { Refit: false })
        )
            reading.ReportKey(
                "",
                "half_life",
                config.Refit is false
                    ? "weights by age favor the newest rows, which 'refit: false' withholds; remove one of them."
                    : "an update weights its rows by itself; remove this setting, or remove start_from and 'rows: new' to retrain on all rows."
            );
        if (config.OpenRows?.Name == config.Dataset.Name)
            reading.ReportKey(
                "",
                "open_rows",
                "expected another dataset than the one in 'dataset'."
            );
        else if (
            config.OpenRows is not null
            && (config.Rows is not TrainingRowScope.New || config.Replay == 0)
        )
            reading.ReportKey(
                "",
                "open_rows",
                "only the correction of an update learns open rows, together with old rows; set start_from and 'rows: new' without 'replay: 0', or remove this setting."
            );
        if (config.Rows is TrainingRowScope.New)
            return;
        foreach (
            var key in new[]
            {
                config.Replay > 0 ? "replay" : null,
                config.Consolidation > 0 ? "consolidation" : null,
            }.OfType<string>()
        )
            reading.ReportKey(
                "",
                key,
                "this setting keeps a model from forgetting old data when it is trained only on new rows. This run trains on all rows, so the setting does not apply. Add 'rows: new', or remove the setting."
            );
    }

    /// <summary>The metrics that a version is registered with, which promotion rules can use.</summary>
    private static IReadOnlyList<string> RegisteredMetricsOf(TrainingConfig config) =>
        [
            .. MetricNames.For(config),
            .. MetricNames.ForQuantiles(config, MetricNames.Covered),
            .. config.StartFrom is null
                ? []
                : config.Outputs.Select(output =>
                    MetricNames.Prefix(output.Name, config.Outputs.Count) + MetricNames.Forgetting
                ),
        ];

    private static void CheckPromotion(
        PromotionConfig promotion,
        IReadOnlyList<string> metrics,
        DocumentParseContext reading
    )
    {
        for (var i = 0; i < promotion.When.Count; i++)
            CheckRule(promotion.When[i], $"when[{i}]", metrics, reading);
        if (promotion.Alias is "latest" || promotion.Alias.All(char.IsAsciiDigit))
        {
            reading.ReportKey(
                "promotion",
                "alias",
                $"'{promotion.Alias}' can't be an alias: numbers and 'latest' are reserved for version references."
            );
        }
    }

    private static void CheckRule(
        string rule,
        string key,
        IReadOnlyList<string> metrics,
        DocumentParseContext reading
    )
    {
        if (!PromotionRule.TryParse(rule, out var parsed, out var error))
        {
            reading.ReportKey("promotion", key, $"'{rule}', {error}");
            return;
        }
        // A rule on a metric that this run never produces would block every promotion. The champion's metrics are not checked.
        foreach (
            var metric in parsed
                .Metrics.Where(metric => !metric.OfChampion)
                .Select(metric => metric.Metric)
                .Where(metric => !metrics.Contains(metric))
        )
        {
            reading.ReportKey(
                "promotion",
                key,
                $"'{metric}' is not a metric of the model's outputs{NearestName.Hint(metric, metrics)}"
            );
        }
    }
}
