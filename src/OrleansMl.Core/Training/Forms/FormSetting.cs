namespace OrleansMl.Core.Training.Forms;

/// <summary>An optional field of a <see cref="TrainingForm"/> that sets one key of the document.</summary>
/// <param name="Type">The model type that the field applies to.</param>
/// <param name="Name">The field's name.</param>
/// <param name="Key">The path in the document.</param>
/// <param name="Label">The field's label.</param>
/// <param name="Default">What applies if the field is empty.</param>
public sealed record FormSetting(
    FormModelType Type,
    string Name,
    string Key,
    string Label,
    string Default
)
{
    /// <summary>All fields, in the order in which they are shown.</summary>
    public static IReadOnlyList<FormSetting> All { get; } =
    [
        new(FormModelType.Trees, "rounds", "trees.num_iterations", "Boosting rounds", "100"),
        new(FormModelType.Trees, "shrinkage", "trees.learning_rate", "Learning rate", "0.1"),
        new(FormModelType.Trees, "leaves", "trees.num_leaves", "Leaves per tree", "31"),
        new(
            FormModelType.Trees,
            "patience",
            "trees.early_stopping_rounds",
            "Early stopping rounds",
            "off"
        ),
        new(
            FormModelType.Linear,
            "penalty",
            "trainer.optimizer.penalty",
            "L2 penalty",
            "automatic"
        ),
        new(FormModelType.Network, "hidden", "combiner.hidden", "Hidden layers", "128, 64"),
        new(FormModelType.Network, "epochs", "trainer.epochs", "Epochs", "automatic"),
        new(
            FormModelType.Network,
            "rate",
            "trainer.optimizer.learning_rate",
            "Learning rate",
            "automatic"
        ),
        new(FormModelType.Network, "batch", "trainer.batch_size", "Batch size", "automatic"),
        new(FormModelType.AutoMl, "budget", "budget", "Time budget (90s, 5m, 2h)", "5m"),
        new(FormModelType.AutoMl, "trials", "trials", "Maximum trials", "1000"),
    ];
}
