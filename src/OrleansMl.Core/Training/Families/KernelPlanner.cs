using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Families;

/// <summary>Plans kernel ridge regression: a linear model's inputs, one kernel layer, and heads that calibrate its scores.</summary>
internal static class KernelPlanner
{
    /// <summary>The penalty of a configuration that names no optimizer.</summary>
    public const double DefaultPenalty = 0.1;

    /// <summary>Learning the metric takes time cubic in the number of encoded features.</summary>
    public const int MaxFeatures = 2_048;

    /// <summary>Reports the settings that a model solved in closed form cannot honor.</summary>
    public static void Check(TrainingConfig config, PlanReading reading)
    {
        if (config.Combiner.Kind is not CombinerKind.Kernel)
            return;

        var keys = SolverDefaults.StepKeys.Concat(["online", "privacy"]);
        if (!config.IsUpdate)
            keys = keys.Append("start_from");
        if (config.Trainer.Optimizer.Kind is OptimizerKind.Newton)
            keys = keys.Except(["trainer.optimizer"]);
        foreach (var key in keys.Where(config.HasKey))
            reading.ReportKey(
                "",
                key,
                "a kernel model is solved in closed form, so this setting does not apply; remove it. To set the regularization, use trainer.optimizer: { type: newton, penalty: 0.1 }."
            );

        if (!SolverDefaults.IsLinear(config))
            reading.ReportKey(
                "combiner",
                "type",
                "a kernel model supports only passthrough or one_hot encoders. Its loss must be mean_squared or cross-entropy. Remove the other encoders and losses, or use type: concat."
            );
    }

    /// <summary>Returns the notice that a kernel model discloses its training rows. An automatic search may have chosen it unasked.</summary>
    public static IEnumerable<string> Notes(TrainingConfig config) =>
        config.HasKernel
            ?
            [
                "The model file contains the inputs of training rows, because a kernel model compares each new row with them. Share the file only with people who may see the data. To stop 'oml auto' from trying kernel models, pass --exclude-models kernel.",
            ]
            : [];

    /// <summary>Puts the kernel layer between a linear model's inputs and its heads.</summary>
    /// <param name="linear">The plan without hidden layers.</param>
    /// <param name="kernel">The kernel's hyperparameters.</param>
    /// <param name="rows">The most rows that the model is trained on.</param>
    /// <param name="reading">Receives the errors.</param>
    public static ModelPlan Plan(
        ModelPlan linear,
        CombinerConfig kernel,
        long rows,
        PlanReading reading
    )
    {
        if (linear.CombinerWidth > MaxFeatures)
            reading.ReportKey(
                "combiner",
                "type",
                $"a kernel model takes at most {MaxFeatures:N0} features after one-hot encoding, got {linear.CombinerWidth:N0}; leave out text inputs and categories with many values, or use another model."
            );

        var scores = linear.Heads.Sum(WidthOf);
        var layer = new KernelLayer(
            linear.CombinerWidth,
            (int)Math.Min(kernel.Centers, rows),
            scores,
            kernel.LengthScale,
            kernel.MetricIterations
        );
        return linear with
        {
            Combiner = [layer],
            CombinerWidth = scores,
            Heads =
            [
                .. linear.Heads.Select(head =>
                    head with
                    {
                        Layers = [new LinearLayer(scores, WidthOf(head))],
                    }
                ),
            ],
        };
    }

    private static int WidthOf(HeadPlan head) =>
        head.Type is FeatureType.Category ? head.Classes.Count : 1;
}
