using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Families;

/// <inheritdoc cref="ModelFamily.Trees"/>
internal sealed class TreeFamily : ModelFamily
{
    public override FamilyTraits Traits { get; } =
        new()
        {
            Description = "a boosted tree model",
            StepName = "boosting round",
            FitsOutputsInTurn = true,
            IsScaleInvariant = true,
            SupportsRowWeights = true,
            SupportsLogLinks = true,
            HasCorrection = true,
        };

    public override TuningAdvice Advice { get; } =
        new()
        {
            Underfitting =
                "Raise trees.num_iterations, trees.learning_rate or trees.num_leaves. Alternatively, lower trees.min_data_in_leaf and the L1 and L2 penalties.",
            Overfitting =
                "Set trees.early_stopping_rounds, lower trees.num_leaves or raise trees.min_data_in_leaf.",
            GeneralizationGap =
                "Lower trees.num_leaves or trees.num_iterations, raise trees.min_data_in_leaf or set trees.early_stopping_rounds",
            Memorization = "use fewer or smaller trees, or a higher min_data_in_leaf",
            FailedSanityCheck =
                "Check trees.num_iterations, trees.learning_rate, trees.min_data_in_leaf, trees.min_gain_to_split and the L1 and L2 penalties.",
            FineTuningSettings = "num_iterations or early_stopping_rounds",
        };

    internal override string SelectingKey => "model_type";

    internal override bool HasNetwork(TrainingConfig config) => false;

    internal override bool MayLearnOpenRows(TrainingConfig config) => true;

    internal override (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) ApplyDefaults(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start
    )
    {
        if (start is not null)
            return config.Rows is TrainingRowScope.New
                ? ReplayDefaults.Replay(config, dataset, start)
                : (config, []);

        return TreeDefaults.AppliesTo(config)
            ? (TreeDefaults.Apply(config, dataset), [])
            : RareClassDefaults.Apply(config, dataset);
    }

    internal override IReadOnlyList<(string Key, object Value)> ListSettings(TrainingConfig config)
    {
        (string, object) seed = ("trainer.seed", config.Trainer.Seed);

        // Omitted tree settings come from the start version, not from the defaults.
        if (config.StartFrom is not null)
            return [seed];
        if (TreeDefaults.AppliesTo(config))
            return [("trees", "chosen by validation"), seed];

        var trees = config.Trees;
        return
        [
            ("trees.num_iterations", trees.NumIterations),
            ("trees.learning_rate", trees.LearningRate),
            ("trees.num_leaves", trees.NumLeaves),
            ("trees.min_data_in_leaf", trees.MinDataInLeaf),
            ("trees.feature_fraction", trees.FeatureFraction),
            ("trees.bagging_fraction", trees.BaggingFraction),
            ("trees.lambda_l2", trees.LambdaL2),
            seed,
        ];
    }

    internal override void CheckSettings(
        TrainingConfig config,
        PlannedColumns columns,
        PlanReading reading
    )
    {
        if (
            config.Trees.EarlyStoppingRounds is not null
            && config.CrossValidation is null
            && columns.ValidationRows == 0
        )
            reading.ReportKey(
                "trees",
                "early_stopping_rounds",
                $"{columns.Dataset} has no validation rows for early stopping; import the dataset with a validation fraction, add cross_validation, or remove this setting."
            );
        TreeRules.Check(config, config.Trees, columns.TrainRows, reading);
    }

    internal override InputPlan PlanInput(
        InputPlan input,
        TrainingConfig config,
        int index,
        ModelStart? start,
        PlanReading reading
    ) => TreeInputs.Of(input, config.Inputs[index], start?.Input(input.Name));

    internal override HeadPlan PlanHead(HeadPlan head) => head.ForTrees();

    internal override ModelPlan PlanModel(
        ModelPlan model,
        TrainingConfig config,
        PlannedColumns columns,
        ModelStart? start,
        PlanReading reading
    )
    {
        model = model with { Trees = config.Trees };
        return start is null && config is { CountsVocabularies: true, Task: not TableTask }
            ? CategoryDefaults.WithTargetMeans(model)
            : model;
    }

    internal override string? FindStartObstacle(TrainingConfig config, ModelStart start) =>
        config switch
        {
            { Family: TreeFamily } => null,
            { Online: not null } =>
                $"{start.Version} is a boosted tree model, and trees cannot learn online. Train a linear model or a network first. In C#, train with Kind = ModelKind.Linear.",
            _ =>
                $"{start.Version} is a boosted tree model; set 'model_type: trees' to fine-tune it. The model type is not inherited, and defaults to a neural network.",
        };

    internal override Continuation? PlanContinuation(
        Continuation continuation,
        TrainingConfig config,
        ModelPlan model,
        PlanReading reading
    ) =>
        TreeRules.CheckStart(model, continuation.Start, continuation.Weights, reading)
            ? continuation with
            {
                Replay = config.Replay ?? 0,
            }
            : null;

    internal override UpdatePlan PlanUpdate(TrainingConfig config, ModelPlan model) =>
        UpdateDefaults.AddTrees(base.PlanUpdate(config, model), config, model);

    internal override Trainability DescribeTrainability(ModelPlan model) =>
        new() { IsTrainable = true, Kind = "trees" };
}
