using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.WarmStart;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>The base of an attempt whose model is a LibTorch network: it creates, scores and exports that network.</summary>
internal abstract class TrainingAttempt : HoldOutAttempt
{
    private readonly Evaluator _evaluator;
    private readonly Continuation? _continuation;
    private readonly IReadOnlyList<float[]> _start;

    private protected TrainingAttempt(
        TrainingJob job,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingObserver observer,
        TimeProvider time,
        MicroBatcher batcher
    )
        : this(job, plan, tables, observer, time, batcher, Load(job, plan, batcher.Device)) { }

    // The network is loaded before the base class starts the clock, because that is no part of the training time.
    private TrainingAttempt(
        TrainingJob job,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingObserver observer,
        TimeProvider time,
        MicroBatcher batcher,
        (TrainableModel Network, IReadOnlyList<float[]> Start) loaded
    )
        : base(job, plan, tables, observer, time)
    {
        Batcher = batcher;
        _continuation = plan.Continuation;
        (Network, _start) = loaded;
        Loss = new HeadLoss(plan.Model.Heads, Device);
        _evaluator = new Evaluator(Network, Loss, batcher, Config);
    }

    /// <summary>The epoch whose weights are kept, from 1.</summary>
    public virtual int BestEpoch => 1;

    public torch.Device Device => Batcher.Device;

    /// <summary>Runs batches through the network.</summary>
    public MicroBatcher Batcher { get; }

    public TrainableModel Network { get; }

    /// <inheritdoc/>
    public override ModelPlan Model
    {
        get => Network.Plan;
        protected set => Network.Plan = value;
    }

    protected HeadLoss Loss { get; }

    public override void Write(ModelFiles files) => files.Write(Network, Tables, Batcher);

    public override void Dispose()
    {
        Loss.Dispose();
        Network.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override void Evaluate(
        SplitTable table,
        int first,
        int rows,
        IReadOnlyList<ModelMetrics> into
    ) => _evaluator.Evaluate(table, first, rows, into, Observer.Stop);

    /// <inheritdoc/>
    protected override T WithStartWeights<T>(Func<T> score)
    {
        var trained = Network.Parameters.ToArrays();
        Network.Parameters.Set(
            StartWeights.SuppressNewClasses(Network.Plan, _continuation!, _start)
        );
        var scores = score();
        Network.Parameters.Set(trained);

        return scores;
    }

    /// <summary>Creates the network, and returns it with the weights that it took from a start version.</summary>
    private static (TrainableModel, IReadOnlyList<float[]>) Load(
        TrainingJob job,
        TrainingPlan plan,
        torch.Device device
    )
    {
        var network = TrainableModel.Create(plan, device);
        return (
            network,
            plan.Continuation is { } continuation
                ? StartWeights.Set(network, continuation, job.Start!)
                : []
        );
    }
}
