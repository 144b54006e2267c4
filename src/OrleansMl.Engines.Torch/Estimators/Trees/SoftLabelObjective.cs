using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>The cross-entropy against probabilistic labels, as a custom objective: LightGBM's multiclass objective accepts only hard labels.</summary>
internal sealed class SoftLabelObjective
{
    private readonly HeadPlan _head;
    private readonly TargetColumn _target;
    private readonly int _rows;
    private readonly int _classes;
    private readonly int _outputs;
    private readonly double[] _scores;
    private readonly float[] _gradients;
    private readonly float[] _hessians;

    public SoftLabelObjective(HeadPlan head, TargetColumn target, int rows)
    {
        _head = head;
        _target = target;
        _rows = rows;
        _classes = target.Probabilities!.Width;

        // Two classes share one score, as they do with hard labels.
        _outputs = _classes > 2 ? _classes : 1;
        _scores = new double[rows * _outputs];
        _gradients = new float[_scores.Length];
        _hessians = new float[_scores.Length];
    }

    /// <summary>The booster's parameters for this objective.</summary>
    public string Parameters => $"objective=custom metric=None num_class={_outputs}";

    /// <summary>The mean training loss before the last iteration.</summary>
    public double Loss { get; private set; }

    /// <summary>Adds one iteration; returns false if no split improves the loss.</summary>
    public bool Boost(Booster booster)
    {
        booster.ReadTrainingScores(_scores);
        var predicted = new double[_classes];
        var target = new double[_classes];
        var loss = 0.0;
        var weights = 0.0;
        var curvature = _classes > 2 ? _classes / (_classes - 1.0) : 1;
        for (var row = 0; row < _rows; row++)
        {
            Predict(row, predicted);
            var labels = _target.Probabilities![row];
            var weight = 0.0;
            for (var k = 0; k < _classes; k++)
            {
                target[k] =
                    labels[k]
                    * _target.WeightOf(row)
                    * (_head.ClassWeights.Count > 0 ? _head.ClassWeights[k] : 1);
                weight += target[k];
                loss -= target[k] * Math.Log(Math.Max(predicted[k], 1e-15));
            }
            weights += weight;

            for (var output = 0; output < _outputs; output++)
            {
                var k = output + _classes - _outputs;
                _gradients[(output * _rows) + row] = (float)((weight * predicted[k]) - target[k]);
                _hessians[(output * _rows) + row] = (float)(
                    curvature * weight * predicted[k] * (1 - predicted[k])
                );
            }
        }

        Loss = loss / weights;
        return booster.TrainOneIteration(_gradients, _hessians);
    }

    private void Predict(int row, double[] probabilities)
    {
        probabilities[0] = 0;
        for (var output = 0; output < _outputs; output++)
            probabilities[output + _classes - _outputs] = _scores[(output * _rows) + row];

        Logits.Softmax(probabilities);
    }
}
