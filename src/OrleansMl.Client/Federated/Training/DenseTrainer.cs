using System.Numerics.Tensors;
using OrleansMl.Contracts.Federated;
using static System.FormattableString;

namespace OrleansMl.Client.Federated.Training;

/// <summary>Trains dense layers by stochastic gradient descent, without a native library. Training changes the task's weights in place.</summary>
internal sealed class DenseTrainer
{
    private readonly LocalTask _task;
    private readonly DenseNetwork _network;
    private readonly ExampleSet _examples;
    private readonly DenseBatch _batch;
    private readonly (int Start, int Length)[] _weights;
    private readonly (int Start, int Length)[] _biases;

    public DenseTrainer(LocalTask task, ExampleSet examples, int maxAtOnce)
    {
        _task = task;
        _examples = examples;
        _network = task.Plan.Model.Network
            ?? throw new NotSupportedException(
                $"The model of job '{task.Job}' has layers other than dense ones. This trainer supports only dense layers. Supply your own training delegate."
            );
        if (examples.Width != _network.Inputs)
            throw new ArgumentException(
                Invariant(
                    $"The examples have {examples.Width} values each, but the model expects {_network.Inputs}."
                ),
                nameof(examples)
            );
        _batch = new DenseBatch(_network, Math.Min(maxAtOnce, examples.Count));
        _weights = [.. _network.Layers.Select(layer => task.Weights.IndexOf(layer.Weight))];
        _biases =
        [
            .. _network.Layers.Select(layer =>
                layer.Bias is null ? (0, 0) : task.Weights.IndexOf(layer.Bias)
            ),
        ];
    }

    /// <summary>Trains with the round's epochs or steps, batch size and learning rate.</summary>
    /// <returns>The steps taken.</returns>
    public int Train(DeviceWork work, CancellationToken cancellationToken)
    {
        var steps = 0;
        foreach (var batch in LocalSgd.Batches(work, _examples.Count))
        {
            cancellationToken.ThrowIfCancellationRequested();
            Step(batch, work);
            steps++;
        }
        return steps;
    }

    /// <summary>Computes the mean loss and the accuracy over all examples; the accuracy is NaN if there are no classes.</summary>
    public (double Loss, double Accuracy) Evaluate(int size, CancellationToken cancellationToken)
    {
        var loss = 0.0;
        var right = 0;
        var all = Enumerable.Range(0, _examples.Count).ToArray();
        for (var first = 0; first < all.Length; first += size)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var which = all.AsSpan(first, Math.Min(size, all.Length - first));
            Forward(which);
            for (var i = 0; i < which.Length; i++)
            {
                if (
                    _examples.Outputs == 0
                    && DenseLosses.IsRight(
                        _network.Loss,
                        _batch.OutputsOf(i),
                        _examples.ClassOf(which[i])
                    )
                )
                    right++;
                loss += ComputeLoss(i, which[i]);
            }
        }
        return (
            loss / all.Length,
            _examples.Outputs == 0 ? (double)right / all.Length : double.NaN
        );
    }

    private void Step(ReadOnlySpan<int> which, DeviceWork work)
    {
        Forward(which);
        for (var i = 0; i < which.Length; i++)
            ComputeLoss(i, which[i]);
        var rate = (float)work.LearningRate;
        for (var layer = _network.Layers.Count - 1; layer >= 0; layer--)
        {
            // Backpropagate before updating: the previous layer's gradient needs the old weights.
            if (layer > 0)
                _batch.Backward(layer, Values(_weights[layer]));
            LocalSgd.Correct(_task, _weights[layer], work);
            LocalSgd.Correct(_task, _biases[layer], work);
            _batch.Descend(
                layer,
                -rate / which.Length,
                Values(_weights[layer]),
                Values(_biases[layer])
            );
        }
    }

    /// <summary>Returns the weighted loss of the batch's example at a position, and stores its gradient in the batch.</summary>
    private double ComputeLoss(int position, int example)
    {
        var gradient = _batch.LossGradientOf(position);
        var outputs = _batch.OutputsOf(position);
        var loss = DenseLosses.Of(_network.Loss, _examples, example, outputs, gradient);
        var weight = _batch.WeightOf(position);
        TensorPrimitives.Multiply(gradient, weight, gradient);
        return weight * loss;
    }

    private void Forward(ReadOnlySpan<int> which)
    {
        _batch.Load(_examples, which);
        for (var layer = 0; layer < _network.Layers.Count; layer++)
            _batch.Forward(layer, Values(_weights[layer]), Values(_biases[layer]));
    }

    private Span<float> Values((int Start, int Length) place) =>
        _task.Weights.Values.AsSpan(place.Start, place.Length);
}
