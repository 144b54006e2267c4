using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Families;

/// <inheritdoc cref="ModelFamily.Kernel"/>
internal sealed class KernelFamily : SolvedFamily
{
    public override FamilyTraits Traits { get; } =
        new()
        {
            Description = "a kernel model",
            StepName = "solver iteration",
            NeedsTorch = true,
            IsSolved = true,
            HasGradients = true,
        };

    public override TuningAdvice Advice { get; } =
        TuningAdvice.ForNetworks with
        {
            Underfitting =
                "Lower trainer.optimizer.penalty or combiner.length_scale, or raise combiner.centers.",
        };

    internal override string SelectingKey => "combiner";

    internal override bool MayLearnOpenRows(TrainingConfig config) => false;

    internal override ModelPlan PlanModel(
        ModelPlan model,
        TrainingConfig config,
        PlannedColumns columns,
        ModelStart? start,
        PlanReading reading
    ) =>
        KernelPlanner.Plan(
            model,
            config.Combiner,
            columns.TrainRows + columns.ValidationRows,
            reading
        );

    internal override string? FindStartObstacle(TrainingConfig config, ModelStart start) =>
        config is { IsUpdate: true, HasKernel: true }
            ? null
            : $"{start.Version} is a kernel model, which cannot be fine-tuned; remove start_from to train it again on all rows.";

    /// <summary>A kernel model consists of its training rows, so an update fits it again and takes over no weights.</summary>
    internal override Continuation PlanContinuation(
        Continuation continuation,
        TrainingConfig config,
        ModelPlan model,
        PlanReading reading
    ) => continuation;

    internal override Trainability DescribeTrainability(ModelPlan model) =>
        Trainabilities.None("it is a kernel model, which can only be updated with 'rows: new'");
}
