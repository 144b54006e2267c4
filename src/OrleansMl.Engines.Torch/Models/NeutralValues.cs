using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>
/// Replaces the random initial weights of the category values that no training row has. Index 0, which stands for unknown values, gets the
/// frequency-weighted mean of the others. A vocabulary value without training rows, such as one of unlabeled rows only, is treated as unknown.
/// </summary>
internal static class NeutralValues
{
    /// <summary>Changes the weights of such values.</summary>
    /// <param name="train">The training rows.</param>
    /// <param name="isWhole">Whether these are all the training rows. Otherwise other slots may have seen values that are absent here.</param>
    /// <param name="inherited">The weights that a warm start reused, which were trained on other rows too; null without a warm start.</param>
    public static void Set(
        TrainableModel network,
        SplitTable train,
        bool isWhole,
        WeightTransfer? inherited
    )
    {
        var groups = InputGroup.Of(network.Plan);
        var joined = 0;
        for (var i = 0; i < groups.Count; i++)
        {
            var input = groups[i].Inputs[0];
            if (
                train.Features[i] is FeatureColumn.Category column
                && input.Transform is CategoryTransform transform
            )
            {
                var shares = SharesOf(column, train.Rows, transform);
                foreach (var (name, first, step, next) in Places(network.Plan, input, joined))
                {
                    var isInherited =
                        inherited is not null
                        && inherited.Inputs.Contains(input.Name)
                        && inherited.Parameters.ContainsKey(name);
                    var untrained = Untrained(shares, transform, isWhole && !isInherited);
                    if (untrained.Length > 0)
                        Set(network.Parameters, name, first, step, next, shares, untrained);
                }
            }
            joined += groups[i].Inputs.Sum(member => member.Width);
        }
    }

    /// <summary>Returns the indices, in ascending order, that cannot have been trained.</summary>
    private static int[] Untrained(double[] shares, CategoryTransform transform, bool sawOnlyThese)
    {
        if (sawOnlyThese)
            return [.. Enumerable.Range(0, shares.Length).Where(index => shares[index] == 0)];

        // Other slots or the start version may have trained index 0 on missing or rare values.
        return transform is { Complete: true, AllowsMissing: false } && shares[0] == 0 ? [0] : [];
    }

    /// <summary>Returns the fraction of the rows that have each index.</summary>
    private static double[] SharesOf(
        FeatureColumn.Category column,
        int rows,
        CategoryTransform transform
    )
    {
        var shares = new double[transform.Values.Count + 1];
        for (var row = 0; row < rows; row++)
            shares[column.Index[row][0]] += 1.0 / rows;
        return shares;
    }

    /// <summary>Lists the arrays with per-category weights: the first category's offset, the stride within a category, and the stride between categories.</summary>
    private static IEnumerable<(string Name, int First, int Step, int Next)> Places(
        ModelPlan plan,
        InputPlan input,
        int joined
    )
    {
        if (input.Encoder[0] is EmbeddingLayer embedding)
        {
            yield return (Weight(ParameterNames.Encoder(input.Name)), 0, 1, embedding.Dimension);
            yield break;
        }
        var readers =
            plan.Combiner.Count > 0
                ? [(ParameterNames.Combiner, plan.Combiner[0])]
                : plan.Heads.Select(head => (ParameterNames.Head(head.Name), head.Layers[0]));
        foreach (var (list, layer) in readers)
            yield return (Weight(list), joined, ((LinearLayer)layer).Inputs, 1);
    }

    private static string Weight(string list) =>
        ParameterNames.Parameter(ParameterNames.Layer(list, 0), ParameterNames.Weight);

    private static void Set(
        NetworkParameters parameters,
        string name,
        int first,
        int step,
        int next,
        double[] shares,
        int[] untrained
    )
    {
        var parameter = parameters.All.Single(array => array.Spec.Name == name);
        var values = parameter.ToArray();
        // A category is a row of an embedding, or a column of a linear layer.
        var count = step == 1 ? next : values.Length / step;
        for (var i = 0; i < count; i++)
        {
            var unknown = first + (i * step);
            var mean = 0.0;
            for (var place = 1; place < shares.Length; place++)
                mean += shares[place] * values[unknown + (place * next)];
            foreach (var place in untrained)
                values[unknown + (place * next)] = place == 0 ? (float)mean : values[unknown];
        }
        parameter.Set(values);
    }
}
