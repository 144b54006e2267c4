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
    private const int Folds = 5;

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
        var targets = TargetsOf(model, table);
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
        Rewrite(
            model,
            table,
            (category, features) => category.WriteForTrees((int)features[0], features)
        );

    /// <summary>Returns the rows without means. A warm start's new trees train on these, because the inherited means hold the targets of old rows.</summary>
    public static SplitTable Hide(ModelPlan model, SplitTable table) =>
        Rewrite(
            model,
            table,
            (category, features) => features.Slice(1, category.MeansPerValue).Clear()
        );

    private static SplitTable Rewrite(
        ModelPlan model,
        SplitTable table,
        Action<CategoryTransform, Span<float>> write
    )
    {
        var encoded = EncodedInputs(model);
        return encoded.Count == 0
            ? table
            : Copy(
                table,
                row =>
                {
                    foreach (var (_, offset, category) in encoded)
                        write(category, row[offset..]);
                }
            );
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

    /// <summary>Returns a reader of each output's targets. Of many classes, the most frequent come first.</summary>
    private static List<Func<int, (double Target, double Weight)>> TargetsOf(
        ModelPlan model,
        SplitTable table
    )
    {
        List<(int Rank, Func<int, (double, double)> Read)> targets = [];
        foreach (var (head, column) in model.Heads.Zip(table.Targets))
        {
            if (head.Classes.Count <= 2)
            {
                targets.Add(
                    (
                        0,
                        row =>
                            (
                                column.Read(row) / column.ExposureOf(row),
                                column.WeightOf(row) * column.ExposureOf(row)
                            )
                    )
                );
                continue;
            }

            var rows = new int[head.Classes.Count];
            for (var row = 0; row < table.Rows; row++)
                rows[(int)column.Read(row)]++;
            foreach (
                var (rank, label) in Enumerable
                    .Range(0, rows.Length)
                    .OrderByDescending(label => rows[label])
                    .Index()
            )
                targets.Add(
                    (rank, row => (column.Read(row) == label ? 1 : 0, column.WeightOf(row)))
                );
        }
        return [.. targets.OrderBy(target => target.Rank).Select(target => target.Read)];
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
