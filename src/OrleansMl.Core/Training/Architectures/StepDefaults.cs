using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>
/// How long and how fast a network is trained when nobody says. From some ten thousand rows on it is what
/// <see cref="TrainerConfig"/> begins with; fewer rows are seen more often, a few at a time, until the validation rows tell
/// that it is enough.
/// </summary>
internal static class StepDefaults
{
    /// <summary>Steps of an epoch below which batches get smaller.</summary>
    private const int StepsPerEpoch = 100;

    private const int SmallestBatch = 8;

    /// <summary>The same where a batch's rows are compared with each other.</summary>
    private const int ComparingPerEpoch = 8;

    /// <summary>Steps that a small network needs to learn a table.</summary>
    private const int Steps = 3_000;

    /// <summary>Steps after which comparing rows teaches little more.</summary>
    private const int ComparingSteps = 1_500;

    private const int MostEpochs = 200;

    /// <summary>Validation rows that judge an epoch well enough to stop by.</summary>
    private const int JudgingRows = 30;

    /// <summary>Seconds between checkpoints where several slots train: if the one that leads is lost, all lose what came since. Large networks take their time to write.</summary>
    public static double SharedCheckpointSeconds(ModelPlan model) =>
        Math.Clamp(ParameterNames.Of(model).Sum(array => array.Elements) / 100_000, 10, 60);

    /// <summary>Passes over the rows of a training that goes on from a version.</summary>
    public const int ContinuedEpochs = 3;

    /// <summary>Its learning rate.</summary>
    public const double ContinuedRate = 0.0005;

    /// <summary>The learning rate with which a model begins that learns from events one by one.</summary>
    public static double OnlineRate(bool linear) => linear ? 0.02 : 0.003;

    /// <summary>Passes over the rows of a private training.</summary>
    public const int PrivateEpochs = 20;

    /// <summary>Returns the learning rate of a private training.</summary>
    public static double PrivateRate(bool linear) => linear ? 0.02 : 0.005;

    /// <summary>Returns the expected rows per step of a private training: a twentieth of all rows, within limits.</summary>
    public static int PrivateBatchSize(long rows) =>
        (int)Math.Min(rows, Math.Clamp(rows / 20, 32, 16_384));

    private static readonly TrainerConfig ManyRows = new();

    /// <summary>Examples a step: a power of two.</summary>
    /// <param name="rows">Training rows.</param>
    /// <param name="comparing">Whether a batch's rows are compared with each other: of few, little can be learnt.</param>
    public static int BatchSize(long rows, bool comparing = false)
    {
        var size = ManyRows.BatchSize;
        while (
            size > SmallestBatch && rows / size < (comparing ? ComparingPerEpoch : StepsPerEpoch)
        )
            size /= 2;
        return size;
    }

    /// <summary>Passes over the rows.</summary>
    public static int Epochs(long rows, int batchSize, bool comparing = false) =>
        (int)
            Math.Clamp(
                (comparing ? ComparingSteps : Steps)
                    / Math.Max(1, TrainingSteps.PerEpoch(rows, batchSize)),
                comparing ? 1 : ManyRows.Epochs,
                MostEpochs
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

    /// <summary>Ends long trainings when the validation rows are predicted no better; null: nothing to judge by, or no need.</summary>
    public static EarlyStoppingConfig? EarlyStopping(int epochs, long validationRows) =>
        epochs > ManyRows.Epochs && validationRows >= JudgingRows
            ? new EarlyStoppingConfig { Metric = "loss", Patience = Math.Max(5, epochs / 5) }
            : null;
}
