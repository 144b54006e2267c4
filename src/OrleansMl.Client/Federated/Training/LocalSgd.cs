using System.Numerics.Tensors;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Client.Federated.Training;

/// <summary>The parts of local training that do not depend on how gradients are computed.</summary>
internal static class LocalSgd
{
    /// <summary>Chooses among the job's models, evaluates if the plan requires it, and trains.</summary>
    /// <param name="task">The round's task.</param>
    /// <param name="examples">The number of examples.</param>
    /// <param name="evaluate">Scores the task's current weights. The accuracy is NaN without classes.</param>
    /// <param name="train">Trains the task's weights and returns the number of steps.</param>
    public static LocalUpdate Run(
        LocalTask task,
        int examples,
        Func<(double Loss, double Accuracy)> evaluate,
        Func<DeviceWork, int> train
    )
    {
        var work = task.Plan.Work;
        // q-FedAvg weights devices by their loss before training.
        var isScored = work is null || task.Plan.Evaluate || task.Plan.Strategy == "qfedavg";
        var (loss, accuracy) =
            task.Models.Count > 1 ? Choose(task, evaluate)
            : isScored ? evaluate()
            : (double.NaN, double.NaN);

        return new LocalUpdate
        {
            Examples = examples,
            Steps = work is null ? 0 : train(work),
            Loss = double.IsNaN(loss) ? null : loss,
            Metrics = double.IsNaN(accuracy)
                ? new Dictionary<string, double>()
                : new Dictionary<string, double> { ["accuracy"] = accuracy },
        };
    }

    /// <summary>Returns each step's examples. A remainder of fewer than <paramref name="smallest"/> joins the epoch's last batch.</summary>
    public static IEnumerable<int[]> Batches(DeviceWork work, int examples, int smallest = 1)
    {
        var size = work.Batch == 0 ? examples : Math.Min(work.Batch, examples);
        var order = Enumerable.Range(0, examples).ToArray();
        var left = work.Steps ?? int.MaxValue;
        for (var epoch = 0; left > 0 && epoch < (work.Epochs ?? int.MaxValue); epoch++)
        {
            Shuffle(order, SplitMix64.For(work.Seed, RandomPurpose.Order, epoch));
            for (var first = 0; first < examples && left > 0; left--)
            {
                var end = examples - first - size < smallest ? examples : first + size;
                yield return order[first..end];
                first = end;
            }
        }
    }

    /// <summary>Applies FedProx's proximal term and SCAFFOLD's drift correction to one tensor.</summary>
    public static void Correct(LocalTask task, (int Start, int Length) place, DeviceWork work)
    {
        var weights = task.Weights.Values.AsSpan(place.Start, place.Length);
        var rate = (float)work.LearningRate;
        var pull = rate * (float)work.Proximal;
        if (pull > 0)
        {
            var from = task.Base.Span.Slice(place.Start, place.Length);
            for (var i = 0; i < weights.Length; i++)
                weights[i] -= pull * (weights[i] - from[i]);
        }

        if (!task.Correction.IsEmpty)
            TensorPrimitives.MultiplyAdd(
                task.Correction.Span.Slice(place.Start, place.Length),
                -rate,
                weights,
                weights
            );
    }

    private static (double Loss, double Accuracy) Choose(
        LocalTask task,
        Func<(double Loss, double Accuracy)> evaluate
    )
    {
        var scores = new Dictionary<DeviceWeights, (double Loss, double Accuracy)>();
        for (var model = 0; model < task.Models.Count; model++)
        {
            task.Choose(model);
            scores[task.Models[model]] = evaluate();
        }
        return scores[task.Models[task.Choose(weights => scores[weights].Loss)]];
    }

    private static void Shuffle(int[] order, SplitMix64 random)
    {
        for (var i = order.Length - 1; i > 0; i--)
        {
            var other = (int)random.NextBelow(i + 1);
            (order[i], order[other]) = (order[other], order[i]);
        }
    }
}
