using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>
/// Gives trees the mean targets of a category with many values. A categorical split moves at most 32 values, so a hundred trees cannot
/// learn thousands of IDs. A training row gets the means of the other folds, because the trees would learn to trust a mean that holds
/// the row's own target.
/// </summary>
internal static class TargetEncoding
{
    public const int Folds = 5;

    /// <summary>Rarer values are learned only by their means, because splits on them fit noise.</summary>
    private const int MinRowsToSplit = 20;

    /// <summary>Returns the model with its target means, and the rows to train it on.</summary>
    public static (ModelPlan Model, SplitTable Rows) Fit(ModelPlan model, SplitTable table)
    {
        var encoded = EncodedInputs(model);
        if (encoded.Count == 0)
            return (model, table);

        var folds = InnerFolds.Of(table, model, Folds);
        var rows = Copy(table, _ => { });
        var features = FeaturesOf(rows);
        var targets = RankTargets(model, table)
            .Select(target => TargetOf(model, table, target.Head, target.Label))
            .ToList();
        var inputs = model.Inputs.ToList();
        foreach (var (input, offset, category) in encoded)
        {
            var count = category.Values.Count + 1;
            var all = new float[count * category.MeansPerValue];
            for (var i = 0; i < category.MeansPerValue; i++)
            {
                var means = new ShrunkMeans(count, Folds);
                for (var row = 0; row < table.Rows; row++)
                {
                    var (target, weight) = targets[i](row);
                    means.Add((int)features[row][offset], folds[row], target, weight);
                }
                for (var row = 0; row < table.Rows; row++)
                    features[row][offset + 1 + i] = means.Without(
                        (int)features[row][offset],
                        folds[row]
                    );
                for (var value = 0; value < count; value++)
                    all[(value * category.MeansPerValue) + i] = means.Of(value);
            }

            HideRareValues(features, offset, count);
            inputs[input] = inputs[input] with { Transform = category with { TargetMeans = all } };
        }
        return (model with { Inputs = inputs }, rows);
    }

    /// <summary>Returns the rows with the means of a fitted model.</summary>
    public static SplitTable Apply(ModelPlan model, SplitTable table) =>
        Rewrite(model, table, (category, features) =>
            category.WriteForTrees((int)features[0], features)
        );

    /// <summary>Returns the rows without means. A warm start's new trees train on these, because the inherited means hold the targets of old rows.</summary>
    public static SplitTable Hide(ModelPlan model, SplitTable table) =>
        Rewrite(model, table, (category, features) =>
            features.Slice(1, category.MeansPerValue).Clear()
        );

    private static SplitTable Rewrite(
        ModelPlan model,
        SplitTable table,
        Action<CategoryTransform, Span<float>> write
    )
    {
        var encoded = EncodedInputs(model);
        return encoded.Count == 0 ? table : Copy(table, row =>
            {
                foreach (var (_, offset, category) in encoded)
                    write(category, row[offset..]);
            });
    }

    /// <summary>Lists the inputs that have target means, each with the position of its first feature.</summary>
    public static List<(int Input, int Offset, CategoryTransform Category)> EncodedInputs(
        ModelPlan model
    )
    {
        List<(int, int, CategoryTransform)> encoded = [];
        var offset = 0;
        foreach (var (i, input) in model.Inputs.Index())
        {
            if (input.Transform is CategoryTransform { MeansPerValue: > 0 } category)
                encoded.Add((i, offset, category));
            offset += input.Width;
        }
        return encoded;
    }

    /// <summary>Lists the outputs and classes whose means may be encoded. Of many classes, the most frequent come first.</summary>
    public static IEnumerable<(int Head, int Label)> RankTargets(ModelPlan model, SplitTable table)
    {
        List<(int Rank, int Head, int Label)> targets = [];
        foreach (var (index, head) in model.Heads.Index())
        {
            var rows = new int[head.Classes.Count > 2 ? head.Classes.Count : 1];
            for (var row = 0; row < table.Rows && rows.Length > 1; row++)
                rows[(int)table.Targets[index].Read(row)]++;

            var labels = Enumerable.Range(0, rows.Length).OrderByDescending(label => rows[label]);
            targets.AddRange(labels.Select((label, rank) => (rank, index, label)));
        }
        return targets.OrderBy(target => target.Rank).Select(target => (target.Head, target.Label));
    }

    /// <summary>Returns a reader of an output's targets or, if it has more than two classes, of the indicator of one class.</summary>
    public static Func<int, (double Target, double Weight)> TargetOf(
        ModelPlan model,
        SplitTable table,
        int head,
        int label
    )
    {
        var column = table.Targets[head];
        return model.Heads[head].Classes.Count > 2
            ? row => (column.Read(row) == label ? 1 : 0, column.WeightOf(row))
            : row =>
                (
                    column.Read(row) / column.ExposureOf(row),
                    column.WeightOf(row) * column.ExposureOf(row)
                );
    }

    /// <summary>Returns the model for rows whose means are already written, so that training treats them as ordinary numbers.</summary>
    public static ModelPlan AsNumbers(ModelPlan model) =>
        model with
        {
            Inputs =
            [
                .. model.Inputs.Select(input =>
                    input.Transform is CategoryTransform category
                        ? input with
                        {
                            Transform = category with { MeansPerValue = 0 },
                        }
                        : input
                ),
            ],
        };

    /// <summary>Hides the rare values of every input that has means, in place.</summary>
    public static void HideRareValues(ModelPlan model, SplitTable table)
    {
        foreach (var (_, offset, category) in EncodedInputs(model))
            HideRareValues(FeaturesOf(table), offset, category.Values.Count + 1);
    }

    /// <summary>LightGBM sends a missing category the same way as one that is in no split's set, so predictions need not hide anything.</summary>
    private static void HideRareValues(RowStore<float> features, int offset, int values)
    {
        var rows = new int[values];
        for (var row = 0; row < features.Rows; row++)
            rows[(int)features[row][offset]]++;
        for (var row = 0; row < features.Rows; row++)
        {
            if (rows[(int)features[row][offset]] < MinRowsToSplit)
                features[row][offset] = float.NaN;
        }
    }

    private static SplitTable Copy(SplitTable table, Action<Span<float>> change)
    {
        var source = FeaturesOf(table);
        var copy = new RowStore<float>(table.Rows, source.Width, table.Spill);
        for (var row = 0; row < table.Rows; row++)
        {
            source[row].CopyTo(copy[row]);
            change(copy[row]);
        }
        return table with { Features = [new FeatureColumn.Dense(copy)] };
    }

    private static RowStore<float> FeaturesOf(SplitTable table) =>
        ((FeatureColumn.Dense)table.Features[0]).Values;
}
