using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Rejects inputs and settings that are incompatible with representation learning.</summary>
internal static class RepresentationRules
{
    public static void Check(TrainingConfig config, DocumentParseContext reading)
    {
        if (!config.LearnsRepresentation)
            return;
        for (var i = 0; i < config.Outputs.Count; i++)
        {
            if (config.Outputs[i].Type is not FeatureType.Representation)
                continue;
            var path = $"output_features[{i}]";
            if (config.Outputs.Count > 1)
                reading.ReportKey(
                    path,
                    "type",
                    "a model that learns a representation cannot have other outputs. Train the other outputs in a second run that fine-tunes this model with 'start_from'."
                );
            if (reading.Places.ContainsKey(path + ".column"))
                reading.ReportKey(
                    path,
                    "column",
                    "a representation is trained without a target column; remove this setting."
                );
        }
        for (var i = 0; i < config.Inputs.Count; i++)
        {
            if (config.Inputs[i].Type is not FeatureType.Image)
                reading.ReportKey(
                    $"input_features[{i}]",
                    "type",
                    "representation learning supports only image inputs, because it compares two augmented views of each image; remove this input."
                );
        }
        CheckTrainer(config.Trainer, reading);
        foreach (
            var (key, isThere) in new[]
            {
                ("online", config.Online is not null),
                ("consolidation", config.Consolidation > 0),
                ("distillation", config.Distillation > 0),
            }
        )
        {
            if (isThere)
                reading.ReportKey(
                    "",
                    key,
                    "this setting is not supported for outputs of type 'representation'; remove it."
                );
        }
    }

    private static void CheckTrainer(TrainerConfig trainer, DocumentParseContext reading)
    {
        if (trainer.BatchSize == 1)
            reading.ReportKey(
                "trainer",
                "batch_size",
                "representation learning compares the rows within a batch, so the batch size must be at least 2; about 100 works better."
            );
        if (trainer.Augmentation == new AugmentationConfig())
            reading.ReportKey(
                "trainer",
                "augmentation",
                "representation learning compares two augmented views of each image, but no augmentation is enabled; enable at least one, or omit this setting."
            );
    }
}
