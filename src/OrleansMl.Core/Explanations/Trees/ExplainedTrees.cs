using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Regression;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Trees;

namespace OrleansMl.Core.Explanations.Trees;

/// <summary>Explains a tree model's predictions: regression in the target's unit, classification by the raw score behind the probabilities.</summary>
/// <param name="trees">The trees, keyed by output.</param>
public sealed class ExplainedTrees(ModelPlan plan, IReadOnlyDictionary<string, HeadTrees> trees)
{
    /// <summary>Computes each player's contribution to a prediction.</summary>
    /// <param name="output">A numeric output.</param>
    /// <param name="target">The output element to explain, or null for the largest.</param>
    /// <param name="row">One row of each input.</param>
    /// <param name="baseline">The reference to compare with.</param>
    /// <param name="playerOf">Maps an input's feature to its player.</param>
    /// <returns>The attribution and the element that was explained.</returns>
    /// <exception cref="InvalidInputException">There is no such element.</exception>
    public (AttributionResult Result, int Target) Explain(
        string output,
        int? target,
        IReadOnlyList<InferenceTensor> row,
        IReadOnlyList<InferenceTensor> baseline,
        Func<string, int, int> playerOf,
        int players
    )
    {
        var head = plan.Heads.First(h =>
            output == h.Name
            || output == PlanSignature.ProbabilitiesOutput(h)
            || output == PlanSignature.ProbabilityOutput(h)
        );
        var ours = TreeRow.Of(plan, row);
        var other = TreeRow.Of(plan, baseline);
        head = SourceOf(head, ours);
        var fitted = trees[head.Name];
        var score = Scores(fitted, ours);
        var begin = Scores(fitted, other);
        // With two classes, the trees produce one score: the second class against the first.
        var isOfTwo = head.Type is FeatureType.Category && score.Length == 1;
        var width = isOfTwo ? 2 : score.Length;
        var element = target
            ?? (
                isOfTwo
                    ? score[0] > 0
                        ? 1
                        : 0
                    : Array.IndexOf(score, score.Max())
            );
        if (element < 0 || element >= width)
            throw new InvalidInputException(
                $"explain.target: expected an index from 0 to {width - 1} for the output '{output}', got {element}."
            );
        var place = isOfTwo ? 0 : element;
        var scale =
            head.Type is FeatureType.Number ? head.TargetScale
            : isOfTwo && element == 0 ? -1
            : 1;
        var shift = head.TargetShift + (head.TargetOffset ?? 0);
        var shapley = new TreeShapley([Widen(other)], PlayersOf(playerOf), players);
        double[][] rows = [Widen(ours)];
        double[][] contributions = [new double[players]];
        for (var i = place; i < fitted.Trees.Count; i += score.Length)
            shapley.Add(fitted.Trees[i], scale, rows, contributions);
        var result = new AttributionResult(
            (score[place] * scale) + shift,
            (begin[place] * scale) + shift,
            contributions[0]
        );
        if (head.VariancePower is not null)
            result = Exponentiate(result);
        if (head.Exposure is { } exposure)
            result = Multiply(
                result,
                TreeRow.NumberOf(exposure, row),
                TreeRow.NumberOf(exposure, baseline),
                playerOf(exposure, 0)
            );
        return (result, element);
    }

    /// <summary>Converts contributions to a rate into the Shapley values of its product with an exposure.</summary>
    private static AttributionResult Multiply(
        AttributionResult rate,
        double exposure,
        double baselineExposure,
        int player
    )
    {
        if (double.IsNaN(baselineExposure))
            baselineExposure = exposure;

        var (value, baseline, contributions) = rate;
        double[] scaled =
        [
            .. contributions.Select(each => each * (exposure + baselineExposure) / 2),
        ];
        scaled[player] += (exposure - baselineExposure) * (value + baseline) / 2;
        return new(value * exposure, baseline * baselineExposure, scaled);
    }

    /// <summary>Converts contributions to a logarithm into the target's unit, keeping their proportions.</summary>
    private static AttributionResult Exponentiate(AttributionResult logarithms)
    {
        var (value, baseline, contributions) = logarithms;
        var slope =
            Math.Abs(value - baseline) < 1e-9
                ? Math.Exp(value)
                : (Math.Exp(value) - Math.Exp(baseline)) / (value - baseline);
        return new(
            Math.Exp(value),
            Math.Exp(baseline),
            [.. contributions.Select(each => each * slope)]
        );
    }

    /// <summary>Returns the output whose trees give a row's prediction: another quantile's, if the two cross and are swapped.</summary>
    private HeadPlan SourceOf(HeadPlan head, float[] row)
    {
        foreach (var group in QuantileGroups.Of(plan.Heads))
        {
            var rank = Array.FindIndex(group, i => plan.Heads[i].Name == head.Name);
            if (rank >= 0)
                return group
                    .Select(i => plan.Heads[i])
                    .OrderBy(h => (Scores(trees[h.Name], row)[0] * h.TargetScale) + h.TargetShift)
                    .ElementAt(rank);
        }
        return head;
    }

    private static double[] Widen(float[] row) => Array.ConvertAll(row, value => (double)value);

    private int[] PlayersOf(Func<string, int, int> playerOf) =>
        [
            .. plan.Inputs.SelectMany(input =>
                Enumerable.Range(0, input.Width).Select(feature => playerOf(input.Name, feature))
            ),
        ];

    private static double[] Scores(HeadTrees trees, float[] row)
    {
        double[] scores = [.. trees.Begin];
        for (var i = 0; i < trees.Trees.Count; i++)
            scores[i % scores.Length] += trees.Trees[i].Predict(row);
        return scores;
    }
}
