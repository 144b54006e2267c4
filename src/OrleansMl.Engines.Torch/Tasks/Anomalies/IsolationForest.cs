using System.Globalization;
using System.Text;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Tasks.Anomalies;

/// <summary>
/// Trees of random splits, each grown on a small sample. An unusual row reaches a leaf after few splits. A category counts as its rank by
/// frequency, so rare ones lie at one end, and one that training did not see lies beyond it.
/// </summary>
internal sealed class IsolationForest
{
    /// <summary>The most splits from a root to a leaf: the logarithm of the sample's size.</summary>
    public const int MaxDepth = 8;

    private const int SampleRows = 1 << MaxDepth;

    // LightGBM's decision_type of a numeric split, by the side that missing values take.
    private const int MissingRight = 8;
    private const int MissingLeft = 10;
    private const double EulerGamma = 0.5772156649;

    private readonly int[] _inputOf;
    private readonly List<Leaf> _leaves = [];
    private SplitMix64 _random;

    /// <summary>Grows the trees.</summary>
    /// <param name="pulse">Called for each tree.</param>
    public IsolationForest(ModelPlan plan, SplitTable rows, long seed, Action pulse)
    {
        _inputOf = [.. plan.Inputs.SelectMany((input, i) => Enumerable.Repeat(i, input.Width))];
        UnseenRanks =
        [
            .. _inputOf.Select(i =>
                plan.Inputs[i].Transform is CategoryTransform category
                    ? category.Values.Count + 1.0
                    : 0
            ),
        ];
        _random = SplitMix64.For(seed, RandomPurpose.Trees, 0);
        var size = Math.Min(SampleRows, rows.Rows);
        UsualLength = MeanLength(size);
        Ranges = TrainedRange.FindAll(plan, _inputOf, rows);

        var text = new StringBuilder();
        for (var i = 0; i < plan.Trees!.NumIterations; i++)
        {
            pulse();
            var sample = new SortedSet<int>();
            while (sample.Count < size)
                sample.Add((int)_random.NextBelow(rows.Rows));

            var tree = new Tree((int)Math.Ceiling(Math.Log2(size)));
            Grow(tree, [.. sample.Select(row => Read(rows, row))], []);
            text.Append(tree.ToText(i));
        }
        Trees = new HeadTrees(new double[plan.Trees.NumIterations], text.ToString());
    }

    /// <summary>The trees, each with a score of its own: the position of the row's leaf in <see cref="Leaves"/>.</summary>
    public HeadTrees Trees { get; }

    public IReadOnlyList<Leaf> Leaves => _leaves;

    public IReadOnlyList<TrainedRange> Ranges { get; }

    /// <summary>For each feature that is a category, the rank that replaces the index 0 of an unseen value; otherwise 0.</summary>
    public double[] UnseenRanks { get; }

    /// <summary>The mean path length of rows without any structure. It has the score 0.5.</summary>
    public double UsualLength { get; }

    /// <summary>Returns a row's score, from 0 to 1.</summary>
    public float Score(SplitTable table, int row)
    {
        var features = Read(table, row);
        var length = Trees.Trees.Average(tree => _leaves[(int)tree.Predict(features)].Length);
        var score = (float)Math.Pow(2, -length / UsualLength);
        return Ranges.Select(range => range.Score(features[range.Feature])).Append(score).Max();
    }

    /// <summary>Returns the mean path length in a tree that is grown until each of some rows is alone.</summary>
    private static double MeanLength(int rows) =>
        rows <= 2 ? rows - 1 : (2 * (Math.Log(rows - 1) + EulerGamma)) - (2.0 * (rows - 1) / rows);

    private float[] Read(SplitTable table, int row)
    {
        var features = ((FeatureColumn.Dense)table.Features[0]).Values[row].ToArray();
        for (var i = 0; i < features.Length; i++)
            features[i] = features[i] == 0 ? (float)UnseenRanks[i] : features[i];
        return features;
    }

    /// <summary>Adds the subtree of some rows, and returns its root: a split's position, or the complement of a leaf's.</summary>
    private int Grow(Tree tree, float[][] rows, (int Input, float Credit)[] path)
    {
        if (path.Length == tree.Depth || ChooseSplit(rows) is not var (feature, threshold))
        {
            tree.Leaves.Add(_leaves.Count);
            _leaves.Add(new Leaf((float)(path.Length + MeanLength(rows.Length)), path));
            return ~(tree.Leaves.Count - 1);
        }

        // A missing value goes with the majority, so it is no anomaly by itself.
        var missingLeft =
            rows.Count(row => row[feature] <= threshold)
            >= rows.Count(row => row[feature] > threshold);
        var sides = rows.ToLookup(row =>
            float.IsNaN(row[feature]) ? missingLeft : row[feature] <= threshold
        );
        var position = tree.Splits.Count;
        tree.Splits.Add(default);
        tree.Splits[position] = (
            feature,
            threshold,
            missingLeft ? MissingLeft : MissingRight,
            GrowSide([.. sides[true]]),
            GrowSide([.. sides[false]])
        );
        return position;

        // A split's column is credited with the path length that the split saves.
        int GrowSide(float[][] side) =>
            Grow(
                tree,
                side,
                [
                    .. path,
                    (
                        _inputOf[feature],
                        (float)(MeanLength(rows.Length) - 1 - MeanLength(side.Length))
                    ),
                ]
            );
    }

    /// <summary>Draws a feature that varies among the rows, and a threshold within its range; null if none varies.</summary>
    private (int Feature, double Threshold)? ChooseSplit(float[][] rows)
    {
        int[] features = [.. Enumerable.Range(0, rows.Length > 1 ? _inputOf.Length : 0)];
        for (var left = features.Length; left > 0; left--)
        {
            var drawn = (int)_random.NextBelow(left);
            var feature = features[drawn];
            features[drawn] = features[left - 1];

            var values = rows.Select(row => (double)row[feature])
                .Where(double.IsFinite)
                .DefaultIfEmpty()
                .ToList();
            var min = values.Min();
            var max = values.Max();
            if (min < max)
                return (
                    feature,
                    Math.Min(Math.BitDecrement(max), min + (_random.NextDouble() * (max - min)))
                );
        }
        return null;
    }

    /// <summary>A leaf of one of the trees.</summary>
    /// <param name="Length">Its depth, plus the mean length that its rows would add.</param>
    /// <param name="Path">For each split above it, the input and the path length that the split saved.</param>
    internal sealed record Leaf(float Length, (int Input, float Credit)[] Path);

    private sealed record Tree(int Depth)
    {
        public List<(
            int Feature,
            double Threshold,
            int Kind,
            int Left,
            int Right
        )> Splits { get; } = [];

        public List<int> Leaves { get; } = [];

        /// <summary>Writes LightGBM's text format, in which all trees are stored and exported.</summary>
        public string ToText(int number) =>
            $"\nTree={number}\n"
            + Line("split_feature", Splits.Select(split => split.Feature))
            + Line("threshold", Splits.Select(split => split.Threshold))
            + Line("decision_type", Splits.Select(split => split.Kind))
            + Line("left_child", Splits.Select(split => split.Left))
            + Line("right_child", Splits.Select(split => split.Right))
            + Line("leaf_value", Leaves);

        private static string Line<T>(string key, IEnumerable<T> values)
            where T : IFormattable =>
            $"{key}={string.Join(' ', values.Select(value => value.ToString(null, CultureInfo.InvariantCulture)))}\n";
    }
}
