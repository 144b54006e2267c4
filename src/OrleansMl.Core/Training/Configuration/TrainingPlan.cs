using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>All that an engine needs to know of a configuration once it met its dataset.</summary>
/// <param name="Name">The run's name for people.</param>
/// <param name="Model">The network.</param>
/// <param name="Trainer">How to train it.</param>
public sealed record TrainingPlan(string Name, ModelPlan Model, TrainerConfig Trainer)
{
    /// <summary>When progress is saved.</summary>
    public CheckpointConfig Checkpoints { get; init; } = new();

    /// <summary>How it learns from events; null: from the dataset's rows.</summary>
    public OnlineConfig? Online { get; init; }

    /// <summary>How slots share it; null: it runs on one.</summary>
    public WorkersConfig? Workers { get; init; }

    /// <summary>The parameters of DP-SGD; null: the training is not private.</summary>
    public Privacy.PrivacyPlan? Privacy { get; init; }

    /// <summary>The models whose answers are averaged; none: <see cref="Model"/> alone learns.</summary>
    public IReadOnlyList<MemberPlan> Members { get; init; } = [];

    /// <summary>How all rows judge it; null: those that are set aside do.</summary>
    public CrossValidationConfig? CrossValidation { get; init; }

    /// <summary>The boosting rounds of each output, as cross-validation chose them; null: all outputs use <c>num_iterations</c>.</summary>
    public IReadOnlyList<int>? RoundsByOutput { get; init; }

    /// <summary>What it goes on from, and how; null: it begins with nothing.</summary>
    public Continuation? Continuation { get; init; }

    /// <summary>Whether the training is checked for faults. The checks report exact statistics of the rows, so private training has none.</summary>
    public bool Diagnoses { get; init; } = true;

    /// <summary>What was decided for the person who asked, a sentence each: defaults that the data chose, columns read in an unexpected way.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The keys that the configuration left open and the data decided; <see cref="CompletedConfiguration"/> writes them where they belong.</summary>
    public IReadOnlyList<ChosenKey> Chosen { get; init; } = [];

    /// <summary>The pretrained encoders that the model's inputs may refer to.</summary>
    public IReadOnlyList<EncoderFile> Encoders { get; init; } = [];

    /// <summary>Returns the file of an input's encoder.</summary>
    public EncoderFile FileOf(FrozenEncoder encoder) =>
        Encoders.First(file => file.Encoder.Onnx.Hex == encoder.Hash);
}
