using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Families;

/// <summary>
/// A kind of model with its own way of fitting: boosted trees, a linear model, a kernel model, a network, or an ensemble of those. A family
/// holds what the planner and the silo need to know about it, and the worker has an estimator for each. It is derived from a configuration
/// or a plan, and never stored. The virtual members implement <c>model_type: network</c>, which three families share.
/// </summary>
public abstract class ModelFamily
{
    private protected ModelFamily() { }

    /// <summary>Gradient-boosted decision trees.</summary>
    public static ModelFamily Trees { get; } = new TreeFamily();

    /// <summary>Generalized linear models that Newton's method solves.</summary>
    public static ModelFamily Linear { get; } = new LinearFamily();

    /// <summary>Kernel ridge regression.</summary>
    public static ModelFamily Kernel { get; } = new KernelFamily();

    /// <summary>Whatever gradient descent trains: configured networks, with or without hidden layers, and imported graphs.</summary>
    public static ModelFamily Network { get; } = new NetworkFamily();

    /// <summary>A weighted average of models, each of which has its own family.</summary>
    public static ModelFamily Ensemble { get; } = new EnsembleFamily();

    /// <summary>The facts about the family that other code may depend on.</summary>
    public abstract FamilyTraits Traits { get; }

    /// <summary>The settings that messages recommend for a poor fit.</summary>
    public virtual TuningAdvice Advice => TuningAdvice.ForNetworks;

    /// <summary>The configuration key that selects the family; null for the default.</summary>
    internal abstract string? SelectingKey { get; }

    /// <summary>Returns the family that the keys select. <see cref="ApplyDefaults"/> may still turn a network into a linear model.</summary>
    internal static ModelFamily Of(TrainingConfig config) =>
        config switch
        {
            { ModelType: ModelType.Trees } => Trees,
            { ModelType: ModelType.Ensemble } => Ensemble,
            { Combiner.Kind: CombinerKind.Kernel } => Kernel,
            { Trainer.Optimizer.Kind: OptimizerKind.Newton } => Linear,
            _ => Network,
        };

    internal static ModelFamily Of(TrainingPlan plan) =>
        plan switch
        {
            { Members.Count: > 0 } => Ensemble,
            { Model.Family: NetworkFamily, Trainer.Optimizer.Kind: OptimizerKind.Newton } => Linear,
            _ => plan.Model.Family,
        };

    /// <summary>Returns the family of a model's structure. That does not record the optimizer, so a linear model counts as a network.</summary>
    internal static ModelFamily Of(ModelPlan model) =>
        model switch
        {
            { Trees: not null } => Trees,
            { Combiner: [KernelLayer] } => Kernel,
            _ => Network,
        };

    /// <summary>Returns whether a configuration of this family has a model of <c>model_type: network</c>.</summary>
    internal virtual bool HasNetwork(TrainingConfig config) => true;

    /// <summary>Returns whether the keys alone show that the updates of a version can have a correction, which learns open rows.</summary>
    internal virtual bool MayLearnOpenRows(TrainingConfig config) =>
        config.StartFrom is null && SolverDefaults.HasLinearScores(config);

    /// <summary>Chooses the unset values, and returns the completed configuration with those that it chose.</summary>
    internal virtual (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) ApplyDefaults(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start
    ) => NetworkDefaults.Decide(config, dataset, start);

    /// <summary>Lists the main hyperparameters of a completed configuration, for display.</summary>
    internal abstract IReadOnlyList<(string Key, object Value)> ListSettings(TrainingConfig config);

    /// <summary>Reports the settings of a completed configuration that do not fit each other or the dataset.</summary>
    internal virtual void CheckSettings(
        TrainingConfig config,
        PlannedColumns columns,
        PlanReading reading
    ) { }

    /// <summary>Adapts the plan of an input, which is number <paramref name="index"/> in the configuration.</summary>
    internal virtual InputPlan? PlanInput(
        InputPlan input,
        TrainingConfig config,
        int index,
        ModelStart? start,
        PlanReading reading
    ) => EncoderTuning.Plan(input, config, index, start, reading);

    /// <summary>Adapts the plan of an output.</summary>
    internal virtual HeadPlan PlanHead(HeadPlan head) => head;

    /// <summary>Adds the family's own part to a model whose inputs, hidden layers and outputs are planned.</summary>
    internal virtual ModelPlan PlanModel(
        ModelPlan model,
        TrainingConfig config,
        PlannedColumns columns,
        ModelStart? start,
        PlanReading reading
    ) => model;

    /// <summary>Returns why a run cannot start from a version of this family; null if it can.</summary>
    internal virtual string? FindStartObstacle(TrainingConfig config, ModelStart start) =>
        config.Family is TreeFamily
            ? $"{start.Version} is a neural network, so it cannot warm-start boosted trees; choose another version, or change model_type."
            : null;

    /// <summary>Checks and completes a warm start; returns null if it was rejected.</summary>
    internal virtual Continuation? PlanContinuation(
        Continuation continuation,
        TrainingConfig config,
        ModelPlan model,
        PlanReading reading
    ) => StartRules.ContinueNetwork(continuation, config, model, reading);

    internal virtual UpdatePlan PlanUpdate(TrainingConfig config, ModelPlan model) =>
        new() { Replay = config.Replay, HasOpenRows = config.OpenRows is not null };

    /// <summary>Describes whether a stored model can be fine-tuned.</summary>
    internal virtual Trainability DescribeTrainability(ModelPlan model) =>
        Trainabilities.OfNetwork(model);
}
