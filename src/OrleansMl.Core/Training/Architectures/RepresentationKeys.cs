using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures.Images;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Chooses defaults specific to representation learning.</summary>
internal static class RepresentationKeys
{
    /// <summary>Augmentation shifts an image by at most its shorter side divided by this.</summary>
    private const int ShiftDivisor = 7;

    private const int MaxShift = 64;

    /// <summary>Returns the completed configuration and the values chosen.</summary>
    public static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) Decide(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start
    )
    {
        var chosen = new List<ChosenKey>();
        var inputs = config.Inputs.ToList();
        // Dense layers after the convolutions would discard information useful downstream. A base model keeps its own layers.
        for (var i = 0; i < inputs.Count && start is null; i++)
        {
            var key = $"input_features[{i}].encoder.hidden";
            if (
                inputs[i].Encoder is not ImageEncoder { Kind: EncoderKind.Cnn } cnn
                || config.HasKey(key)
            )
                continue;
            inputs[i] = inputs[i] with { Encoder = cnn with { Hidden = [] } };
            chosen.Add(new ChosenKey(key, "[]"));
        }
        var trainer = config.Trainer;
        if (!config.HasKey("trainer.augmentation"))
        {
            var side = dataset
                .Schema.Join(
                    inputs,
                    column => column.Name,
                    input => input.Column,
                    (column, input) => ImageFileInputs.ShapeOf(input, column)
                )
                .SelectMany(shape => shape.Take(2))
                .DefaultIfEmpty()
                .Min();
            var altered = new AugmentationConfig
            {
                HorizontalFlip = true,
                CropPadding = Math.Min(MaxShift, side / ShiftDivisor),
                Brightness = 0.4,
                Erase = 0.5,
            };
            trainer = trainer with { Augmentation = altered };
            chosen.Add(
                new ChosenKey(
                    "trainer.augmentation",
                    $"{{ horizontal_flip: true, crop_padding: {altered.CropPadding}, brightness: {Write(altered.Brightness)}, erase: {Write(altered.Erase)} }}"
                )
            );
        }
        return (
            config with
            {
                InputFeatures = new() { Listed = inputs, Except = null },
                Trainer = trainer,
            },
            chosen
        );
    }

    private static string Write(double value) => value.ToString(CultureInfo.InvariantCulture);
}
