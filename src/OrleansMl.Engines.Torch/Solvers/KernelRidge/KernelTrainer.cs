using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Solvers.KernelRidge;

/// <summary>Trains a kernel model on the CPU. It takes one pass over the rows, so an interrupted attempt starts again.</summary>
internal sealed class KernelTrainer(
    TrainingJob job,
    TrainingPlan plan,
    TrainingTables tables,
    ITrainingObserver observer,
    TimeProvider time,
    MicroBatcher batcher
) : TrainingAttempt(job, plan, tables, observer, time, batcher)
{
    private bool _isSolved;

    /// <inheritdoc/>
    public override TrainingProgress Progress =>
        new()
        {
            Step = _isSolved ? 1 : 0,
            TotalSteps = 1,
            Epoch = 1,
            Epochs = 1,
            ExamplesPerSecond = Clock.ExamplesPerSecond,
        };

    /// <inheritdoc/>
    public override bool Run()
    {
        using var scope = torch.NewDisposeScope();
        var layer = (KernelLayer)Model.Combiner[0];
        var rows = new KernelRows(Tables.Train, Model);
        var calibration = CalibrationRows.Of(Tables.Train);
        var fit = KernelFit.Solve(
            layer,
            rows,
            calibration.Rows,
            Config.Optimizer.Penalty,
            Heartbeat
        );

        // A fold may have fewer rows than the layer has centers. The spare centers get no weight.
        var spare = layer.Centers - fit.Centers.shape[0];
        List<torch.Tensor> arrays =
        [
            fit.Projection,
            torch.nn.functional.pad(fit.Centers, [0, 0, 0, spare]),
            torch.nn.functional.pad(fit.Weights, [0, 0, 0, spare]).t(),
        ];
        var offset = 0;
        foreach (var head in Model.Heads)
        {
            var width = ((LinearLayer)head.Layers[0]).Outputs;
            var (slope, biases) = Calibrate(head, fit, calibration, offset, width);
            arrays.Add(
                torch.eye(layer.Outputs, dtype: torch.float64).narrow(0, offset, width) * slope
            );
            arrays.Add(torch.tensor(biases));
            offset += width;
        }
        Network.Parameters.Set(
            arrays.ConvertAll(array => array.@float().contiguous().data<float>().ToArray())
        );

        _isSolved = true;
        Clock.Count(rows.Count);
        Observer.OnProgress(Progress, []);
        return true;
    }

    private (double Slope, double[] Biases) Calibrate(
        HeadPlan head,
        KernelFit fit,
        CalibrationRows rows,
        int offset,
        int width
    )
    {
        if (head.Type is FeatureType.Number)
            return (1, [fit.Mean[offset].item<double>()]);

        var scores = fit.LeaveOneOut.narrow(1, offset, width);
        var labels = fit.Targets.narrow(1, offset, width);
        var isBinary = head.Type is FeatureType.Binary;
        if (isBinary)
        {
            scores = torch.cat([torch.zeros_like(scores), scores], 1);
            labels = torch.cat([1 - labels, labels], 1);
        }

        labels = (labels * (1 - head.LabelSmoothing)) + (head.LabelSmoothing / labels.shape[1]);
        labels *= torch.tensor(rows.Weights).unsqueeze(1);
        if (head.ClassWeights.Count > 0)
            labels *= torch.tensor(head.ClassWeights.ToArray());

        var fitted = PlattScaling.Fit(scores, labels, AddNote);
        return (fitted[0], isBinary ? [fitted[2] - fitted[1]] : fitted[1..]);
    }

    private void Heartbeat()
    {
        Observer.Stop.ThrowIfCancellationRequested();
        Observer.OnProgress(Progress, []);
    }
}
