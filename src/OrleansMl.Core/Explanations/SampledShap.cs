using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Explanations.Scores;

namespace OrleansMl.Core.Explanations;

/// <summary>
/// Estimates SHAP values of any model from random feature orders. A set of features is valued by the mean prediction over the whole background,
/// so the values add up to the prediction minus the base value, however few orders are sampled.
/// </summary>
/// <remarks>
/// This is permutation sampling with the interventional value function. For each order, features are switched one by one from the background
/// rows' values to the explained row's, and each is credited with the change of the mean prediction. The mean over the orders is an unbiased
/// estimate of the Shapley value. <see cref="Attribution.ShapleyAsync"/> pairs each order with its reverse.
/// </remarks>
/// <param name="problem">The rows.</param>
/// <param name="predict">Returns the served output for a batch of inputs.</param>
/// <param name="batchRows">The most rows per batch.</param>
public sealed class SampledShap(
    ShapProblem problem,
    Func<IReadOnlyList<InferenceTensor>, double[][]> predict,
    int batchRows
)
{
    /// <summary>Returns the number of predictions that one explained row costs.</summary>
    public static long CostPerRow(int features, int background, int orders) =>
        (((long)orders * (features - 1)) + 2) * background;

    /// <summary>Computes the values. Blocks; call it off the thread pool.</summary>
    /// <param name="orders">The number of feature orders per row. Two are exact if no three features interact.</param>
    /// <param name="seed">The seed of the orders.</param>
    public ShapValues Compute(int orders, long seed)
    {
        var elements = Array.ConvertAll(problem.Rows, problem.ElementOf);
        // The values are computed synchronously, so the task is already complete.
        List<AttributionResult> results =
        [
            .. problem.Rows.Select(
                (row, i) =>
                    Attribution
                        .ShapleyAsync(problem.Table.Features.Count, orders, seed + i, masks =>
                            new(ValuesOf(row, elements[i], masks))
                        )
                        .AsTask()
                        .GetAwaiter()
                        .GetResult()
            ),
        ];
        return new ShapValues(
            ShapValues.Sampled,
            problem.AreProbabilities ? ShapScales.Probability : ShapScales.Output,
            elements,
            [.. results.Select(result => result.Base)],
            [.. results.Select(result => result.Contributions.ToArray())]
        );
    }

    private double[] ValuesOf(int row, int element, IReadOnlyList<bool[]> masks)
    {
        var background = problem.Background;
        var values = new double[masks.Count];
        var total = masks.Count * background.Length;
        for (var start = 0; start < total; start += batchRows)
        {
            var first = start;
            var inputs = problem.Table.Compose(Math.Min(batchRows, total - first), (i, feature) =>
                masks[(first + i) / background.Length][feature]
                    ? row
                    : background[(first + i) % background.Length]
            );
            foreach (var (i, output) in predict(inputs).Index())
                values[(first + i) / background.Length] += output[element] / background.Length;
        }
        return values;
    }
}
