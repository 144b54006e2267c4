using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Solvers;

namespace OrleansMl.Engines.Torch.Tests.Solvers;

/// <summary>Bounds the work on texts with many unequal classes, and checks the result against Newton's method.</summary>
public sealed class DualAscentTests
{
    private const int Rows = 300;
    private const int Terms = 2_000;
    private const int TermsPerRow = 64;
    private const int Classes = 11;

    [Theory]
    [InlineData(16, 0, 1, 15)]
    [InlineData(0.05, 0, 1, 25)]
    [InlineData(1, 0.1, 1, 25)]
    // An unscaled number makes all rows alike, so Newton's method must take over.
    [InlineData(1, 0, 1_000, 600)]
    public void Texts_with_rare_classes_are_solved_in_few_passes(
        double penalty,
        float smoothing,
        float scale,
        int maxPasses
    )
    {
        var sparse = Fit(isSparse: true, penalty, smoothing, scale);
        var exact = Fit(isSparse: false, penalty, smoothing, scale);

        Assert.InRange(sparse.Passes, 1, maxPasses);
        Assert.Equal(exact.Probabilities, sparse.Probabilities, (x, y) => Math.Abs(x - y) < 0.03);
    }

    private static (int Passes, double[] Probabilities) Fit(
        bool isSparse,
        double penalty,
        float smoothing,
        float scale
    )
    {
        var random = new Random(1);
        var classes = new RowStore<int>(Rows, 1);
        var dense = new RowStore<float>(Rows, Terms);
        var sparse = new SparseRowStore(Rows, Terms, TermsPerRow);
        for (var row = 0; row < Rows; row++)
        {
            var label = row < Classes ? row : Skewed(Classes - 1);
            classes[row][0] = label;
            dense[row].Clear();
            for (var i = 0; i < TermsPerRow; i++)
                dense[row][
                    i < 4 ? Terms - 1 - label - (Classes * random.Next(20)) : Skewed(Terms)
                ] = 0.5f;
            dense[row][0] = scale * random.NextSingle();
            sparse.Set(row, dense[row]);
        }

        var text = new TextTransform(Terms) { MaxTerms = Terms };
        var design = new DesignRows(
            new SplitTable(
                "train",
                Rows,
                [isSparse ? new FeatureColumn.Sparse(sparse) : new FeatureColumn.Dense(dense)],
                []
            ),
            new ModelPlan([new InputPlan("x", "x", text, [], Terms)], [], Terms, [])
        );
        var head = new HeadPlan
        {
            Name = "y",
            Column = "y",
            Type = default,
            Loss = default,
            Layers = [new LinearLayer(Terms, Classes)],
            LabelSmoothing = smoothing,
            ClassWeights = [.. Enumerable.Range(0, Classes).Select(k => 1f + (k % 2))],
        };
        var passes = 0;
        var solver = new SolvedHead(head, new TargetColumn.Category(classes), design, penalty, () =>
            passes++
        );
        var weights = new double[Classes * Terms];
        var biases = new double[Classes];
        while (solver.Step(weights, biases))
            Assert.InRange(passes, 1, 1_000);

        var scores = design.Score(ToFloats(weights), ToFloats(biases), 0, Rows);
        return (
            passes,
            [
                .. scores
                    .Select(Math.Exp)
                    .Chunk(Classes)
                    .SelectMany(row => row.Select(odds => odds / row.Sum())),
            ]
        );

        int Skewed(int count) => (int)(count * Math.Pow(random.NextDouble(), 3));
    }

    private static float[] ToFloats(double[] values) =>
        Array.ConvertAll(values, value => (float)value);
}
