using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>A configuration resolved against its dataset, ready for an engine.</summary>
/// <param name="Name">The run's display name.</param>
public sealed record TrainingPlan(string Name, ModelPlan Model, TrainerConfig Trainer)
{
    public ModelFamily Family => ModelFamily.Of(this);

    public CheckpointConfig Checkpoints { get; init; } = new();

    /// <summary>Online learning settings; null to train on the dataset's rows.</summary>
    public OnlineConfig? Online { get; init; }

    /// <summary>Data-parallel training settings; null to use one slot.</summary>
    public WorkersConfig? Workers { get; init; }

    /// <summary>The parameters of DP-SGD; null: the training is not private.</summary>
    public Privacy.PrivacyPlan? Privacy { get; init; }

    /// <summary>The ensemble members; empty if only <see cref="Model"/> is trained.</summary>
    public IReadOnlyList<MemberPlan> Members { get; init; } = [];

    /// <summary>Cross-validation settings; null to evaluate on held-out rows.</summary>
    public CrossValidationConfig? CrossValidation { get; init; }

    /// <summary>Whether a cross-validation needs every row in memory.</summary>
    public bool FoldsHoldAllRows => CrossValidation is { MaxRows: null };

    /// <summary>The boosting rounds of each output, as validation chose them; null: all outputs use <c>num_iterations</c>.</summary>
    public IReadOnlyList<int>? RoundsByOutput { get; init; }

    /// <summary>The fine-tuning plan; null to train from scratch.</summary>
    public Continuation? Continuation { get; init; }

    /// <summary>Whether one fit is scored on held-out rows, and a second fit, which also learns those rows, is served.</summary>
    public bool Refits { get; init; }

    /// <summary>The splits that default trees learn after a first fit on the training split. Other refits choose their held-out rows themselves.</summary>
    public SecondFit SecondFit { get; init; }

    /// <summary>The shapes of trees among which training chooses by validation; empty if the model's own settings apply.</summary>
    public IReadOnlyList<TreesConfig> TreeShapes { get; init; } = [];

    /// <summary>The column that orders the folds of that validation if the dataset has no time column; otherwise null.</summary>
    public string? SizingTime { get; init; }

    /// <summary>The settings of an update; null for any other run.</summary>
    public UpdatePlan? Update { get; init; }

    /// <summary>Whether it is an update with open rows, and has a correction that can learn them: that of trees or of a linear model.</summary>
    public bool LearnsOpenRows =>
        Members.Count > 0
            ? Members.Any(member => member.Plan.LearnsOpenRows)
            : Update is { HasOpenRows: true }
                && Model.Heads[0].Task is null
                && Family.Traits.HasCorrection;

    /// <summary>The number of newer rows that halves a row's weight; null if all rows count equally.</summary>
    public int? HalfLife { get; init; }

    /// <summary>Whether the training is checked for faults. The checks report exact statistics of the rows, so private training has none.</summary>
    public bool Diagnoses { get; init; } = true;

    /// <summary>One-sentence notes for the user about automatically chosen defaults and unexpectedly interpreted columns.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The values chosen automatically for unset keys, which <see cref="CompletedConfiguration"/> merges into the YAML.</summary>
    public IReadOnlyList<ChosenKey> Chosen { get; init; } = [];

    /// <summary>The pretrained encoders that the model's inputs may refer to.</summary>
    public IReadOnlyList<EncoderFile> Encoders { get; init; } = [];

    /// <summary>Returns the file of an input's encoder.</summary>
    public EncoderFile FileOf(FrozenEncoder encoder) =>
        Encoders.First(file => file.Encoder.Onnx.Hex == encoder.Hash);

    /// <summary>The models that it trains: its members, or itself.</summary>
    public IReadOnlyList<MemberPlan> GetModels() => Members.Count > 0 ? Members : [new(1, this)];

    /// <summary>Returns whether any of its models trains with LibTorch, which can use a GPU.</summary>
    public bool NeedsTorch() => GetModels().Any(model => model.Plan.Family.Traits.NeedsTorch);

    /// <summary>Returns whether validation rows decide how long the model trains.</summary>
    public bool StopsEarly() =>
        Model.Trees is { } trees
            ? trees.EarlyStoppingRounds is not null
            : Trainer.EarlyStopping is not null;

    /// <summary>Returns the plan that trains for its configured length.</summary>
    public TrainingPlan WithoutEarlyStopping() =>
        this with
        {
            Model = Model.Trees is { } trees
                ? Model with
                {
                    Trees = trees with { EarlyStoppingRounds = null },
                }
                : Model,
            Trainer = Trainer with { EarlyStopping = null },
        };
}
