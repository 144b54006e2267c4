using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>Builds the loss of a linear model's output from its targets, class weights, label smoothing and probabilistic labels.</summary>
internal static class RowLosses
{
    /// <summary>Returns an output's loss. Two classes share one score.</summary>
    /// <param name="present">For a category, the classes that get a score, in ascending order.</param>
    public static RowLoss Of(HeadPlan head, TargetColumn target, int[] present)
    {
        if (target is TargetColumn.Number number)
            return head.Loss switch
            {
                LossKind.Poisson or LossKind.Tweedie => new TweedieLoss(head, number),
                LossKind.MeanSquared => new SquaredLoss(head, number),
                // A fit from scratch with such a loss only compares penalties.
                _ => target.Offsets is null
                    ? new SquaredLoss(head, number)
                    : new RobustLoss(head, number),
            };

        var classes = target is TargetColumn.Binary ? [0, 1] : present;
        var shares = TargetDistributions(head, classes);
        double[] totals = [.. shares.Select(share => share.Sum())];
        var places = new int[classes[^1] + 1];
        for (var k = 0; k < classes.Length; k++)
            places[classes[k]] = k;
        var mixed = new double[classes.Length];

        if (target is TargetColumn.Binary || (head.Classes.Count == 2 && classes.Length == 2))
            return new LogisticLoss(SharesOf);
        return new SoftmaxLoss(classes.Length, SharesOf, TotalOf);

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        double TotalOf(int row) =>
            target.Probabilities is null ? totals[ClassOf(row)] : SharesOf(row).Sum();

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        int ClassOf(int row) =>
            target is TargetColumn.Category category
                ? places[category.Classes[row][0]]
                : (int)((TargetColumn.Binary)target).Flags[row][0];

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        double[] SharesOf(int row)
        {
            if (target.Probabilities is not { } labels)
                return shares[ClassOf(row)];

            // A probabilistic label mixes the rows of all classes. Off the diagonal, only label smoothing adds weight.
            var probabilities = labels[row];
            for (var k = 0; k < classes.Length; k++)
            {
                var own = probabilities[classes[k]];
                var other = (k + 1) % classes.Length;
                mixed[k] = (own * shares[k][k]) + ((1 - own) * shares[other][k]);
            }
            return mixed;
        }
    }

    /// <summary>Returns the mean loss of some rows on the scale that a network reports, and the weight that it was divided by.</summary>
    /// <param name="scores">The scores of the rows from <paramref name="first"/> on, for all classes. They are overwritten.</param>
    public static (double Loss, double Weight) Mean(
        HeadPlan head,
        TargetColumn target,
        int first,
        double[] scores
    )
    {
        var loss = Of(head, target, [.. Enumerable.Range(0, head.Classes.Count)]);
        var state = new double[loss.Outputs];
        var sum = 0.0;
        var weight = 0.0;
        for (var i = 0; i < scores.Length / loss.Outputs; i++)
        {
            sum += loss.LossAndGradient(
                first + i,
                scores.AsSpan(i * loss.Outputs, loss.Outputs),
                state
            );
            weight += WeightOf(head, target, first + i);
        }

        // The solver halves the squared error.
        var factor = loss is SquaredLoss ? 2 : 1;
        return (weight > 0 ? factor * sum / weight : 0, weight);
    }

    /// <summary>A category's loss is divided by the class weights of its rows, and any other by their number.</summary>
    private static double WeightOf(HeadPlan head, TargetColumn target, int row)
    {
        if (target is not TargetColumn.Category category || head.ClassWeights.Count == 0)
            return 1;
        if (target.Probabilities is not { } labels)
            return head.ClassWeights[category.Classes[row][0]];

        var sum = 0.0;
        for (var k = 0; k < head.ClassWeights.Count; k++)
            sum += labels[row][k] * head.ClassWeights[k];
        return sum;
    }

    /// <summary>Returns each true class's weighted target distribution, with label smoothing applied.</summary>
    private static double[][] TargetDistributions(HeadPlan head, int[] classes) =>
        [
            .. classes.Select(truth =>
                classes
                    .Select(other =>
                        (
                            (other == truth ? 1 - head.LabelSmoothing : 0)
                            + (head.LabelSmoothing / (double)classes.Length)
                        ) * (head.ClassWeights.Count > 0 ? head.ClassWeights[other] : 1)
                    )
                    .ToArray()
            ),
        ];
}
