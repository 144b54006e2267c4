using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Training.Architectures.Images;

/// <summary>Plans the image files that a built-in encoder, such as the CNN, reads.</summary>
internal static class ImageFileInputs
{
    /// <summary>Large enough to recognize objects, and small enough to train from scratch on a CPU.</summary>
    private const int DefaultSide = 64;

    // Activations take most of the memory, so batches must not grow with the dataset.
    private const int BatchSize = 32;
    private const int MaxEpochs = 30;
    private const double MaxRate = 1e-3;

    /// <summary>Returns the size to which an input's files are resized. Omitted settings come from the start version's input, if there is one.</summary>
    public static ImageResize ResizeOf(InputFeatureConfig input, InputPlan? then = null)
    {
        var given = input.Preprocessing as ImagePreprocessing;
        var earlier = then?.Transform as ImageTransform;
        return new ImageResize(
            given?.Height ?? given?.Width ?? earlier?.Height ?? DefaultSide,
            given?.Width ?? given?.Height ?? earlier?.Width ?? DefaultSide
        )
        {
            Channels = (given?.Grayscale ?? (earlier?.Channels == 1)) ? 1 : 3,
        };
    }

    /// <summary>Returns the shape of an input's values, after any resizing.</summary>
    public static IReadOnlyList<int> ShapeOf(InputFeatureConfig input, DatasetColumn column) =>
        column.Kind is ColumnKind.ImageFile && ResizeOf(input) is var size
            ? [size.Height, size.Width, size.Channels]
            : column.Shape;

    /// <summary>Returns the transform, or null when errors were reported.</summary>
    public static ImageTransform? Plan(
        InputFeatureConfig input,
        PlannedColumn column,
        InputPlan? then
    )
    {
        if (input.Preprocessing.Scaling is ScalingKind.Standardize)
            return column.Reject<ImageTransform>(
                "preprocessing",
                $"'{column.Name}' contains image files, which have no pixel statistics; use 'scaling: unit'."
            );

        var size = ResizeOf(input, then);
        return new ImageTransform(
            size.Height,
            size.Width,
            size.Channels,
            new float[size.Channels],
            [.. Enumerable.Repeat(1f, size.Channels)]
        )
        {
            Resize = size,
        };
    }

    /// <summary>Replaces the trainer defaults, which suit tables and tiny images, if the network reads image files.</summary>
    public static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) ApplyDefaults(
        TrainingConfig config,
        IReadOnlyList<ChosenKey> earlier,
        DatasetManifest dataset
    )
    {
        var files = dataset
            .Schema.Where(column => column.Kind is ColumnKind.ImageFile)
            .Select(column => column.Name)
            .ToHashSet();
        var trainer = config.Trainer;
        if (
            config.Family.Traits.IsSolved
            || !config.Inputs.Any(input =>
                files.Contains(input.Column) && input.Encoder.Kind is not EncoderKind.Pretrained
            )
        )
            return (config, earlier);

        List<ChosenKey> chosen = [.. earlier];
        var choices = new TrainerChoices(config, chosen);
        trainer = trainer with
        {
            BatchSize = config.LearnsRepresentation
                ? trainer.BatchSize
                : choices.Choose(
                    "batch_size",
                    trainer.BatchSize,
                    Math.Min(trainer.BatchSize, BatchSize)
                ),
            EvaluationBatchSize = choices.Choose(
                "evaluation_batch_size",
                trainer.EvaluationBatchSize,
                BatchSize
            ),
            Epochs = choices.Choose("epochs", trainer.Epochs, Math.Min(trainer.Epochs, MaxEpochs)),
            Optimizer = trainer.Optimizer with
            {
                LearningRate = choices.Choose(
                    "optimizer.learning_rate",
                    trainer.Optimizer.LearningRate,
                    Math.Min(trainer.Optimizer.LearningRate, MaxRate)
                ),
            },
        };
        return (config with { Trainer = trainer }, chosen);
    }

    /// <summary>Returns a note on the size of each input that a built-in encoder reads from files.</summary>
    public static IEnumerable<string> Notes(ModelPlan model)
    {
        foreach (var input in model.Graph is null ? model.Inputs : [])
        {
            if (input.Transform is ImageTransform { Resize: { } size })
                yield return $"The images of '{input.Name}' are resized to {size.Height} × {size.Width} pixels (preprocessing.height and width). For photos, a pretrained encoder is usually much more accurate.";
        }
    }
}
