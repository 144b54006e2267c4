using System.Runtime.InteropServices;
using Google.Protobuf;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training.Trees;
using static OrleansMl.Core.Graphs.GraphWriter;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Engines.Torch.Export.Trees;

/// <summary>Writes boosted trees as a double-precision ONNX TreeEnsemble whose thresholds and sums match LightGBM bit for bit.</summary>
internal sealed class TreesExporter(GraphWriter graph)
{
    private const byte UpTo = 0;
    private const byte Among = 6;

    /// <summary>Writes an output's trees; gives N × classes.</summary>
    /// <param name="width">Classes, or 1.</param>
    /// <param name="row">The features.</param>
    public string Write(HeadTrees head, int width, string row)
    {
        double[] begins = [.. new double[width - head.Begin.Length], .. head.Begin];
        var begin = graph.Doubles([1, width], begins);
        // Without trees, the batch size must still be derived from the input.
        var sum =
            head.Trees.Count == 0
                ? graph.Cast(
                    graph.Node(
                        "Less",
                        [
                            graph.Node(
                                "Slice",
                                [row, graph.Integers(0), graph.Integers(1), graph.Integers(1)]
                            ),
                            graph.Double(double.NegativeInfinity),
                        ]
                    ),
                    DataType.Double
                )
                : graph.Node(
                    "TreeEnsemble",
                    [row],
                    Attributes(head, width),
                    domain: TransformExporter.MlDomain
                );
        return graph.Cast(graph.Node("Add", [sum, begin]), DataType.Float);
    }

    private static IEnumerable<AttributeProto> Attributes(HeadTrees head, int width)
    {
        List<long> roots = [],
            features = [],
            left = [],
            right = [],
            leftIsLeaf = [],
            rightIsLeaf = [],
            missing = [],
            classes = [];
        List<byte> modes = [];
        List<double> thresholds = [],
            leaves = [],
            sets = [];
        for (var i = 0; i < head.Trees.Count; i++)
        {
            var tree = head.Trees[i];
            var firstDecision = modes.Count;
            var firstLeaf = leaves.Count;
            roots.Add(firstDecision);
            leaves.AddRange(tree.Leaves);
            classes.AddRange(
                Enumerable.Repeat(
                    (long)(width - head.Begin.Length + (i % head.Begin.Length)),
                    tree.Leaves.Length
                )
            );
            // The operator does not support single-leaf trees, so add a dummy split.
            if (tree.Features.Length == 0)
            {
                AddDecision(0, UpTo, 0, missingLeft: true);
                AddChild(~0, left, leftIsLeaf);
                AddChild(~0, right, rightIsLeaf);
            }
            for (var place = 0; place < tree.Features.Length; place++)
            {
                if (tree.CategoriesOf(place) is { } categories)
                {
                    sets.AddRange(categories.Select(category => (double)category));
                    sets.Add(double.NaN);
                    AddDecision(tree.Features[place], Among, 0, missingLeft: false);
                }
                else
                {
                    AddDecision(
                        tree.Features[place],
                        UpTo,
                        tree.Thresholds[place],
                        tree.SendsMissingLeft(place)
                    );
                }
                AddChild(tree.Left[place], left, leftIsLeaf);
                AddChild(tree.Right[place], right, rightIsLeaf);
            }

            void AddDecision(int feature, byte mode, double threshold, bool missingLeft)
            {
                features.Add(feature);
                modes.Add(mode);
                thresholds.Add(threshold);
                missing.Add(missingLeft ? 1 : 0);
            }

            void AddChild(int child, List<long> places, List<long> areLeaves)
            {
                places.Add(child < 0 ? firstLeaf + ~child : firstDecision + child);
                areLeaves.Add(child < 0 ? 1 : 0);
            }
        }
        yield return Integer("n_targets", width);
        yield return IntegerList("tree_roots", roots);
        yield return IntegerList("nodes_featureids", features);
        yield return IntegerList("nodes_truenodeids", left);
        yield return IntegerList("nodes_falsenodeids", right);
        yield return IntegerList("nodes_trueleafs", leftIsLeaf);
        yield return IntegerList("nodes_falseleafs", rightIsLeaf);
        yield return IntegerList("nodes_missing_value_tracks_true", missing);
        yield return IntegerList("leaf_targetids", classes);
        yield return Array("nodes_modes", DataType.Uint8, [.. modes]);
        yield return Array("nodes_splits", DataType.Double, Bytes(thresholds));
        yield return Array("leaf_weights", DataType.Double, Bytes(leaves));
        if (sets.Count > 0)
            yield return Array("membership_values", DataType.Double, Bytes(sets));
    }

    private static byte[] Bytes(List<double> values) =>
        MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(values)).ToArray();

    private static AttributeProto Array(string name, DataType type, byte[] data)
    {
        var tensor = new TensorProto { DataType = (int)type, RawData = ByteString.CopyFrom(data) };
        tensor.Dims.Add(data.Length / (type is DataType.Uint8 ? 1 : sizeof(double)));
        return new AttributeProto
        {
            Name = name,
            Type = AttributeProto.Types.AttributeType.Tensor,
            T = tensor,
        };
    }
}
