using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>
/// Default training length and learning rate. Above roughly ten thousand rows, these are the <see cref="TrainerConfig"/> defaults. Smaller
/// datasets get more epochs, smaller batches and early stopping.
/// </summary>
internal static class StepDefaults
{
    /// <summary>The batch size shrinks if an epoch would have fewer steps than this.</summary>
    private const int StepsPerEpoch = 100;

    private const int SmallestBatch = 8;

    /// <summary>The corresponding threshold for contrastive training.</summary>
    private const int ContrastivePerEpoch = 8;

    /// <summary>Steps that a small network needs to learn a table.</summary>
    private const int Steps = 3_000;

    /// <summary>The number of steps after which contrastive training gains little.</summary>
    private const int ContrastiveSteps = 1_500;

    private const int MaxEpochs = 200;

    /// <summary>The minimum number of validation rows for early stopping.</summary>
    private const int MinValidationRows = 30;

    /// <summary>
    /// Returns the checkpoint interval for distributed training. Losing the leader loses all progress since the last checkpoint, but large
    /// networks are slow to save.
    /// </summary>
    public static double SharedCheckpointSeconds(ModelPlan model) =>
        Math.Clamp(ParameterNames.Of(model).Sum(array => array.Elements) / 100_000, 10, 60);

    /// <summary>The default number of epochs for fine-tuning.</summary>
    public const int ContinuedEpochs = 3;

    /// <summary>The default learning rate for fine-tuning.</summary>
    public const double ContinuedRate = 0.0005;

    /// <summary>Returns the initial learning rate for online learning.</summary>
    public static double OnlineRate(bool linear) => linear ? 0.02 : 0.003;

    /// <summary>Passes over the rows of a private training.</summary>
    public const int PrivateEpochs = 20;

    /// <summary>Returns the learning rate of a private training.</summary>
    public static double PrivateRate(bool linear) => linear ? 0.02 : 0.005;

    /// <summary>Returns the expected rows per step of a private training: a twentieth of all rows, within limits.</summary>
    public static int PrivateBatchSize(long rows) =>
        (int)Math.Min(rows, Math.Clamp(rows / 20, 32, 16_384));

    private static readonly TrainerConfig ManyRows = new();

    /// <summary>Returns the default batch size, a power of two.</summary>
    /// <param name="rows">Training rows.</param>
    /// <param name="comparing">Whether training is contrastive, which needs larger batches.</param>
    public static int BatchSize(long rows, bool comparing = false)
    {
        var size = ManyRows.BatchSize;
        while (
            size > SmallestBatch && rows / size < (comparing ? ContrastivePerEpoch : StepsPerEpoch)
        )
            size /= 2;
        return size;
    }

    public static int Epochs(long rows, int batchSize, bool comparing = false) =>
        (int)
            Math.Clamp(
                (comparing ? ContrastiveSteps : Steps)
                    / Math.Max(1, TrainingSteps.PerEpoch(rows, batchSize)),
                comparing ? 1 : ManyRows.Epochs,
                MaxEpochs
            );

    /// <summary>Peak learning rate.</summary>
    public static double LearningRate(long rows) =>
        rows < StepsPerEpoch * ManyRows.BatchSize ? 0.003 : ManyRows.Optimizer.LearningRate;

    /// <summary>
    /// Returns the peak learning rate of a warm start with new classes. Adam moves a weight by about this much per step, and the few weights of a
    /// narrow linear model have to move far.
    /// </summary>
    public static double NewClassRate(ModelPlan start, long rows)
    {
        var isLinear =
            start.Combiner.Count == 0
            && start.Inputs.All(input => ParameterNames.OfLayers("", input.Encoder).Count == 0);
        return isLinear
            ? Math.Clamp(0.3 / start.CombinerWidth, LearningRate(rows), 0.05)
            : LearningRate(rows);
    }

    /// <summary>Enables early stopping for long runs, and for rare categories, which a few epochs overfit. Null otherwise, or with too few validation rows.</summary>
    public static EarlyStoppingConfig? EarlyStopping(
        int epochs,
        long validationRows,
        bool hasRareValues = false
    ) =>
        (hasRareValues || epochs > ManyRows.Epochs) && validationRows >= MinValidationRows
            ? new EarlyStoppingConfig { Metric = "loss", Patience = Math.Max(5, epochs / 5) }
            : null;
}
