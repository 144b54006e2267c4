using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Training.Adversarial;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Training loop settings.</summary>
public sealed record TrainerConfig
{
    /// <summary>The optimizer.</summary>
    [Key(
        "The optimizer.",
        Unset = "adam; linear and logistic models use newton, unless a setting requires gradient descent or there are very many images or pretrained embeddings"
    )]
    public OptimizerConfig Optimizer { get; init; } = new();

    /// <summary>The learning rate schedule.</summary>
    [Key("The learning rate schedule.")]
    public LearningRateScheduleConfig Schedule { get; init; } = new();

    /// <summary>Passes over the training rows.</summary>
    [Key("Passes over the training rows.", Unset = "10, more for small datasets")]
    [Range(1, 10_000)]
    public int Epochs { get; init; } = 10;

    /// <summary>An optional limit on the number of steps.</summary>
    [Key("Stop early after this many steps.", Unset = "limited only by epochs")]
    [Range(1, 1_000_000_000)]
    public long? MaxSteps { get; init; }

    /// <summary>Examples per step. An epoch's last partial batch is also used, unless it has a single row.</summary>
    [Key("Number of examples per step.", Unset = "128, fewer for small datasets")]
    [Range(1, 65_536)]
    public int BatchSize { get; init; } = 128;

    /// <summary>Examples per evaluation batch.</summary>
    [Key("Batch size for evaluation.")]
    [Range(1, 65_536)]
    public int EvaluationBatchSize { get; init; } = 1024;

    /// <summary>Limits on gradients.</summary>
    [Key("Gradient clipping; off if omitted.")]
    public ClippingConfig? GradientClipping { get; init; }

    /// <summary>When to stop early.</summary>
    [Key(
        "Stop when a validation metric stops improving, and keep the best weights. By default, early stopping is on only if the dataset is small and 'epochs' is not set."
    )]
    public EarlyStoppingConfig? EarlyStopping { get; init; }

    /// <summary>Image augmentation.</summary>
    [Key("Random augmentation of training images; off if omitted.")]
    public AugmentationConfig? Augmentation { get; init; }

    /// <summary>Adversarial training.</summary>
    [Key("Adversarial training: train on batches that a PGD attack has changed; off if omitted.")]
    public AdversarialConfig? Adversarial { get; init; }

    /// <summary>The precision of the training steps of an imported graph.</summary>
    [Key(
        "For an imported model or a trainable encoder: 'bf16' runs the matrix products and convolutions of training steps in bfloat16, on slots that support it. Weights, evaluation and the served model stay FP32."
    )]
    public TrainingPrecision Precision { get; init; }

    /// <summary>The precision in which an imported graph's frozen matrices are held.</summary>
    [Key(
        "For an imported model or a trainable encoder: 'bf16' holds frozen matrices and embedding tables in bfloat16 for training steps. Unless the steps run in bfloat16 too, it turns on gradient_checkpointing. Evaluation and the served model use the original weights."
    )]
    public TrainingPrecision FrozenWeights { get; init; }

    /// <summary>Whether an imported graph's activations are recomputed.</summary>
    [Key(
        "For an imported model or a trainable encoder: recompute activations in the backward pass instead of keeping them. Each step needs less memory and one more forward pass."
    )]
    public bool GradientCheckpointing { get; init; }

    /// <summary>Seed of initialization, order, dropout and augmentation.</summary>
    [Key("Seed for weight initialization, row order, dropout and augmentation.")]
    [Range(0, int.MaxValue)]
    public long Seed { get; init; } = 42;

    /// <summary>Threads for tensor operations; part of what makes a run repeatable.</summary>
    [Key("Number of threads for tensor operations. To reproduce a run, use the same number.")]
    [Range(1, 64)]
    public int Threads { get; init; } = 1;

    /// <summary>Steps between step metrics.</summary>
    [Key("Number of steps between logged metrics.")]
    [Range(1, 1_000_000)]
    public int LogEverySteps { get; init; } = 20;
}
