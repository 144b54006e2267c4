using System.Runtime.InteropServices;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training.Steps;
using OrleansMl.Engines.Torch.WarmStart;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>
/// Fits the heads to a pretrained model's embeddings before it is fine-tuned. The gradients of a random head would distort the pretrained
/// features, and a short run would end before that head had converged.
/// </summary>
internal static class LinearProbe
{
    private const int MaxRows = 2_048;
    private const int MaxValues = 1 << 23;
    private const int MaxSteps = 8;

    /// <summary>A step that promises less than this fraction of the objective is the last. Training moves the head further than the rest would.</summary>
    private const double MinGain = 0.01;

    /// <summary>
    /// The total variance to which embeddings are scaled, so that the penalty means the same for every encoder. A head that fitted the rows
    /// perfectly would leave the encoder nothing to learn from.
    /// </summary>
    private const double TunedVariance = 10;

    /// <summary>The same if only the heads are trained afterwards.</summary>
    private const double FrozenVariance = 100;

    /// <summary>Fits the linear heads that are new or have new classes. Models without a pretrained encoder are left unchanged.</summary>
    public static void Fit(StepContext context, ITrainingObserver observer)
    {
        var plan = context.Plan;
        var model = context.Plan.Model;
        var train = context.Tables.Train;
        if (!model.RunsEncoders() || model.Combiner.Count > 0 || model.Graph?.Objective is not null)
            return;

        var count = Math.Clamp(MaxValues / model.CombinerWidth, 1, MaxRows);
        var rows = train.Rows > count ? train.Sample(count) : train;
        var present = PresentClasses.Of(model, rows);
        var heads = model
            .Heads.Index()
            .Where(head => NeedsFit(head.Item, present[head.Index], plan))
            .ToList();
        if (heads.Count == 0)
            return;

        var features = Embed(context, rows, observer.Stop);
        var factors = Rescale(features, model);
        foreach (var (i, head) in heads)
        {
            var start = model.Graph?.StartOf(model.Graph.Heads[i]) ?? 0;
            var layer = (LinearLayer)head.Layers[0];
            var solver = new SolvedHead(
                head,
                rows.Targets[i],
                DesignOf(features, start, layer.Inputs),
                penalty: 1,
                Heartbeat
            );
            var weights = new double[layer.Outputs * layer.Inputs];
            var biases = new double[layer.Outputs];
            for (var step = 0; step < MaxSteps; step++)
            {
                if (!solver.Step(weights, biases) || solver.RelativeGain < MinGain)
                    break;
            }

            // The solver rules out a class that the sample lacks, but other rows may have it.
            var lowest = present[i]?.Min(label => biases[label]) ?? double.MinValue;
            Set(
                head,
                0,
                weights.Select((weight, j) => weight * factors[start + (j % layer.Inputs)])
            );
            Set(head, 1, biases.Select(bias => Math.Max(bias, lowest)));
        }

        void Set(HeadPlan head, int array, IEnumerable<double> values)
        {
            var name = NameOf(head, array);
            context
                .Network.Parameters.All.First(parameter => parameter.Spec.Name == name)
                .Set([.. values.Select(value => (float)value)]);
        }

        void Heartbeat()
        {
            observer.Stop.ThrowIfCancellationRequested();
            observer.OnActivity();
        }
    }

    private static string NameOf(HeadPlan head, int array) =>
        ParameterNames.OfLayers(ParameterNames.Head(head.Name), head.Layers)[array].Name;

    private static bool NeedsFit(HeadPlan head, long[]? present, TrainingPlan plan)
    {
        if (
            head.Layers is not [LinearLayer]
            || present is [_]
            || head.Shape.Count > 0
            || plan.Continuation?.Rates.Of(NameOf(head, 0), 1) == 0
        )
            return false;
        if (plan.Continuation is not { } warm || !warm.Weights.Heads.Contains(head.Name))
            return true;

        // Fitting a trained head again would forget the classes that these rows lack.
        return present is null
            && warm.Consolidation == 0
            && head.Classes.Except(warm.Start.Head(head.Name)!.Classes).Any();
    }

    private static float[][] Embed(StepContext context, SplitTable rows, CancellationToken stop)
    {
        var network = context.Network;
        var batcher = context.Batcher;
        List<float[]> features = [];
        using var assembler = new BatchAssembler(rows, network.Plan);
        var inference = new SortedInference(
            network.Plan,
            batcher,
            context.Plan.Trainer.EvaluationBatchSize
        );
        foreach (var window in Enumerable.Range(0, rows.Rows).Chunk(inference.WindowRows))
        {
            stop.ThrowIfCancellationRequested();
            using var scope = torch.NewDisposeScope();
            var combined = inference.Run(
                assembler.Assemble(window).To(batcher.Device),
                part => [network.Combine(part, training: false)],
                stop
            )[0];
            features.AddRange(
                MemoryMarshal
                    .Cast<byte, float>(combined.cpu().contiguous().bytes)
                    .ToArray()
                    .Chunk(network.Plan.CombinerWidth)
            );
        }

        return [.. features];
    }

    /// <summary>Scales each encoder's features in place, and returns every feature's factor. Table columns keep their scale.</summary>
    private static List<float> Rescale(float[][] features, ModelPlan model)
    {
        var target = ParameterNames.OfGraphs(model).Any() ? TunedVariance : FrozenVariance;
        var blocks = model.Graph?.Readouts().Select(readout => (readout.Width, true))
            ?? model.Inputs.Select(input => (input.Width, input.Tuning is not null));
        List<float> factors = [];
        foreach (var (width, isEmbedding) in blocks)
        {
            var variance = isEmbedding ? Enumerable.Range(factors.Count, width).Sum(VarianceOf) : 0;
            factors.AddRange(
                Enumerable.Repeat(variance > 1e-9 ? (float)Math.Sqrt(target / variance) : 1, width)
            );
        }

        foreach (var row in features)
        {
            for (var i = 0; i < row.Length; i++)
                row[i] *= factors[i];
        }

        return factors;

        double VarianceOf(int feature)
        {
            var mean = features.Average(row => (double)row[feature]);
            return features.Average(row => (row[feature] - mean) * (row[feature] - mean));
        }
    }

    private static DesignRows DesignOf(float[][] features, int start, int width)
    {
        var values = new RowStore<float>(features.Length, width);
        for (var row = 0; row < features.Length; row++)
            features[row].AsSpan(start, width).CopyTo(values[row]);

        var input = new InputPlan(
            "features",
            "features",
            new VectorTransform(width, new float[width], [.. Enumerable.Repeat(1f, width)]),
            [],
            width
        );
        return new DesignRows(
            new SplitTable("train", features.Length, [new FeatureColumn.Dense(values)], []),
            new ModelPlan([input], [], width, [])
        );
    }
}
