using OrleansMl.Core.Documents;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;

namespace OrleansMl.Core.Training.Families;

/// <summary>Checks that configuration keys are compatible with the model type.</summary>
internal static class ModelKindRules
{
    /// <summary>Keys of <c>trainer</c> that also apply to trees.</summary>
    private static readonly string[] SharedKeys = ["seed", "threads", "log_every_steps"];

    /// <summary>Keys that control the fine-tuning of network weights.</summary>
    private static readonly string[] WeightKeys =
    [
        "start_from.take",
        "start_from.rates",
        "start_from.unfreeze_after",
        "consolidation",
        "distillation",
    ];

    public static void Check(TrainingConfig config, DocumentParseContext reading)
    {
        if (config.ChoosesModelType)
            Reject(
                config,
                config.Rows is TrainingRowScope.New ? ["trees"] : ["trees", "start_from"],
                "this setting cannot be combined with model_type: auto; set model_type to trees or network",
                reading
            );
        if (config.ModelType is not ModelType.Trees && config.HasKey("trees"))
            reading.ReportKey(
                "",
                "trees",
                "this setting applies only to boosted trees; add model_type: trees."
            );
        if (config.ModelType is ModelType.Ensemble && config.Members.Count == 0)
            reading.ReportKey(
                "",
                "model_type",
                "an ensemble requires members; list the models and their training settings under 'members'."
            );
        if (config.ModelType is not ModelType.Ensemble && config.Members.Count > 0)
            reading.ReportKey(
                "",
                "members",
                "this setting applies only to ensembles; add model_type: ensemble."
            );
        if (config.CrossValidation is { } parts)
            CheckParts(parts, reading);
        if (
            config is
            { CrossValidation: not null, StartFrom: { } start, Rows: TrainingRowScope.All }
        )
            CheckStartOfFolds(config, start, reading);
        if (config.ModelType is ModelType.Network && config.CrossValidation is null)
            return;
        var what =
            config.ModelType is ModelType.Network
                ? "cross-validation"
                : $"model_type: {Word(config)}";
        foreach (
            var (key, isThere) in new[]
            {
                ("online", config.Online is not null),
                ("workers", config.Workers is not null),
                // Whether a network's start version can be cross-validated is known only once that version is found.
                (
                    "start_from",
                    config
                        is { StartFrom: not null, Rows: TrainingRowScope.All }
                            and (
                                { ModelType: ModelType.Ensemble }
                                or { ModelType: ModelType.Trees, CrossValidation: not null }
                            )
                ),
                (
                    "output_features[0]",
                    config.Outputs.Any(output => output.Type is FeatureType.Representation)
                ),
            }
        )
        {
            if (isThere)
                reading.ReportKey(
                    "",
                    key,
                    $"this setting cannot be combined with {what}; remove one of them."
                );
        }
        if (config.ModelType is ModelType.Ensemble)
            CheckMembers(config, reading);
        if (config.ModelType is ModelType.Trees)
            CheckTrees(config, config.Trees, "", reading);
    }

    private static void CheckParts(CrossValidationConfig parts, DocumentParseContext reading)
    {
        if (parts.Tried > parts.Folds)
            reading.ReportKey(
                "cross_validation",
                "tried",
                $"expected at most {parts.Folds} (the number of folds), got {parts.Tried}."
            );
    }

    private static void CheckStartOfFolds(
        TrainingConfig config,
        StartConfig start,
        DocumentParseContext reading
    )
    {
        const string Advice =
            "cannot be combined with cross-validation or a search, because every fold must start from a version that has not seen the dataset; remove it.";

        if (start.IfThere)
            reading.ReportKey("start_from", "optional", $"this setting {Advice}");
        if (start.Fallback is not null)
            reading.ReportKey("start_from", "fallback", $"this setting {Advice}");
    }

    private static void CheckMembers(TrainingConfig config, DocumentParseContext reading)
    {
        Reject(
            config,
            ["trainer", "combiner"],
            "in an ensemble, each member has its own value for this setting; move the setting to the entries of 'members'",
            reading
        );
        for (var i = 0; i < config.Members.Count; i++)
        {
            var member = config.Members[i];
            var path = $"members[{i}]";
            if (member.ModelType is ModelType.Trees)
                CheckTrees(MemberConfigs.Of(config, i), member.Trees, path, reading);
            else if (config.HasKey($"{path}.trees"))
                reading.ReportKey(
                    path,
                    "trees",
                    "this setting applies only to boosted trees; add model_type: trees."
                );
        }
    }

    private static void CheckTrees(
        TrainingConfig config,
        TreesConfig trees,
        string path,
        DocumentParseContext reading
    )
    {
        if (config.HasKey("combiner"))
            reading.ReportKey(
                path,
                "combiner",
                "this setting applies only to neural networks; remove it, or remove model_type: trees."
            );
        foreach (
            var key in config.Places.Keys.Where(key =>
                key.StartsWith("trainer.", StringComparison.Ordinal)
                && !SharedKeys.Contains(key["trainer.".Length..])
                && !key["trainer.".Length..].Contains('.')
            )
        )
            reading.ReportKey(
                path.Length == 0 ? "trainer" : $"{path}.trainer",
                key["trainer.".Length..],
                "this setting does not apply to model_type: trees; configure tree models under 'trees'."
            );
        foreach (var key in WeightKeys.Where(config.HasKey))
            reading.ReportKey(
                "",
                key,
                "this setting applies only to a neural network's weights; remove it."
            );
        for (var i = 0; i < config.Inputs.Count; i++)
        {
            if (config.Inputs[i].Encoder is { Kind: EncoderKind.Pretrained, Trainable: false })
                continue;

            if (config.Inputs[i].Type is FeatureType.Image)
                reading.ReportKey(
                    $"input_features[{i}]",
                    "type",
                    "boosted trees do not support image inputs without a frozen pretrained encoder; add one, remove the input, or use model_type: network."
                );
            else if (config.HasKey($"input_features[{i}].encoder") && path.Length == 0)
                reading.ReportKey(
                    $"input_features[{i}]",
                    "encoder",
                    "boosted trees do not use encoders, except frozen pretrained ones; remove this setting."
                );
        }
        for (var i = 0; i < config.Outputs.Count; i++)
        {
            if (config.Outputs[i].Loss.LabelSmoothing > 0)
                reading.ReportKey(
                    $"output_features[{i}].loss",
                    "label_smoothing",
                    "boosted trees do not support label smoothing; remove this setting."
                );
        }
        // When all columns are inputs, the input names are unknown until the dataset is resolved.
        if (config.InputsExcept is null)
            CheckDirections(config, trees, path, reading);
    }

    /// <summary>Reports monotone constraints on unknown inputs.</summary>
    public static void CheckDirections(
        TrainingConfig config,
        TreesConfig trees,
        string path,
        DocumentParseContext reading
    )
    {
        string[] names =
        [
            .. config
                .Inputs.Select(input => input.Name)
                .Union(config.Inputs.Select(input => input.Column)),
        ];
        foreach (var name in trees.MonotoneConstraints.Keys)
        {
            if (!names.Contains(name))
                reading.ReportKey(
                    path.Length == 0
                        ? "trees.monotone_constraints"
                        : $"{path}.trees.monotone_constraints",
                    name,
                    $"unknown input '{name}'{NearestName.Hint(name, names)}"
                );
        }
    }

    private static void Reject(
        TrainingConfig config,
        IEnumerable<string> keys,
        string why,
        DocumentParseContext reading
    )
    {
        foreach (var key in keys.Where(config.HasKey))
            reading.ReportKey("", key, $"{why}.");
    }

    private static string Word(TrainingConfig config) =>
        config.ChoosesModelType ? "auto" : config.ModelType.ToString().ToLowerInvariant();
}
