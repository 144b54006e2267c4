namespace OrleansMl.Core.Training.Families;

/// <summary>The remedies that findings and warnings name for the models of a <see cref="ModelFamily"/>.</summary>
public sealed record TuningAdvice
{
    /// <summary>Sentences for a model that underfits; null if they depend on its learning curve.</summary>
    public string? Underfitting { get; init; }

    /// <summary>A sentence for a model whose diagnostics show overfitting.</summary>
    public required string Overfitting { get; init; }

    /// <summary>The start of a sentence for a model whose held-out scores are far below its training scores.</summary>
    public required string GeneralizationGap { get; init; }

    /// <summary>A clause for a model that reveals which rows it was trained on.</summary>
    public required string Memorization { get; init; }

    /// <summary>Sentences for a model that cannot fit a handful of rows.</summary>
    public required string FailedSanityCheck { get; init; }

    /// <summary>The settings that decide how far fine-tuning moves the model.</summary>
    public required string FineTuningSettings { get; init; }

    internal static TuningAdvice ForNetworks { get; } =
        new()
        {
            Overfitting =
                "Set trainer.early_stopping, add dropout or weight decay, or use a smaller model.",
            GeneralizationGap = "Use a smaller model, stronger regularization or early stopping",
            Memorization =
                "regularize the model, stop training earlier, or train with differential privacy",
            FailedSanityCheck =
                "Check the learning rate, weight decay or penalty, dropout, gradient clipping and input scaling. Also look for layers that are very narrow or very deep.",
            FineTuningSettings = "the epochs or the learning rate",
        };
}
