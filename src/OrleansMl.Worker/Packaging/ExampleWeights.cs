using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Engines.Torch.Export;
using static OrleansMl.Core.Graphs.GraphWriter;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Worker.Packaging;

/// <summary>
/// Bounds the influence of examples with implausible numbers, because a secure sum cannot be screened. An example whose farthest value is d
/// half-widths from its range's center has the weight 1 / d², which cancels the growth of its gradient.
/// </summary>
/// <remarks>Clipping would teach the model a wrong slope for a rare but valid value, which the served model then receives unclipped.</remarks>
internal sealed class ExampleWeights
{
    /// <summary>The columns, by the tensor from which their distance is computed.</summary>
    private readonly Dictionary<string, RangedTensor> _columns;
    private readonly string _isIgnored;

    private ExampleWeights(GraphWriter writer, List<RangedTensor> columns)
    {
        _columns = columns.ToDictionary(
            column => writer.Cast(column.Name, DataType.Double),
            StringComparer.Ordinal
        );

        var one = writer.Floats([], 1);
        var distance = writer.Node("Max", [WriteDistance(writer), one]);
        var weight = writer.Node("Div", [one, writer.Node("Mul", [distance, distance])]);
        _isIgnored = writer.Node("Greater", [distance, writer.Floats([], DeviceRange.MaxDistance)]);
        Tensor = writer.Node("Where", [_isIgnored, writer.Floats([], 0), weight]);
    }

    /// <summary>The tensor with the weights, [N, 1].</summary>
    public string Tensor { get; }

    /// <summary>Adds the weights to a graph, whose nodes must be sorted afterwards. Returns null if no column has a range.</summary>
    public static ExampleWeights? Write(
        GraphProto graph,
        IEnumerable<DeviceInput> inputs,
        IEnumerable<DeviceTarget> targets
    )
    {
        List<RangedTensor> columns =
        [
            .. inputs
                .Where(input => input.Range is not null)
                .Select(input => new RangedTensor(
                    input.Tensor!,
                    input.Datatype,
                    input.Shape!,
                    input.Range!
                )),
            .. targets
                .Where(target => target.Range is not null)
                .Select(target => new RangedTensor(
                    target.Tensor,
                    target.Datatype ?? "FP32",
                    target.Shape ?? [],
                    target.Range!
                )),
        ];
        return columns.Count == 0 ? null : new ExampleWeights(new GraphWriter(graph), columns);
    }

    /// <summary>
    /// Replaces the numbers of ignored examples in a graph of the loss. Despite their weight of 0, they could overflow or distort batch
    /// normalization.
    /// </summary>
    public void ReplaceIgnored(GraphProto graph)
    {
        var writer = new GraphWriter(graph);
        var readers = graph.Node.Where(node => !node.Output.Any(_columns.ContainsKey)).ToList();
        var masks = _columns
            .Values.Select(column => column.Shape.Count)
            .Distinct()
            .ToDictionary(
                rank => rank,
                rank => Reshape(writer, _isIgnored, [-1, .. Enumerable.Repeat(1L, rank)])
            );
        var replacements = _columns.Values.ToDictionary(
            column => column.Name,
            column =>
                writer.Node(
                    "Where",
                    [masks[column.Shape.Count], WriteCenter(writer, column), column.Name]
                ),
            StringComparer.Ordinal
        );

        foreach (var inputs in readers.Select(node => node.Input))
        {
            for (var i = 0; i < inputs.Count; i++)
                inputs[i] = replacements.GetValueOrDefault(inputs[i], inputs[i]);
        }

        graph.KeepOnly([.. graph.Output.Select(output => output.Name)]);
    }

    private static string Reshape(GraphWriter writer, string tensor, long[] shape) =>
        writer.Node("Reshape", [tensor, writer.Integers(shape)]);

    private static string WriteCenter(GraphWriter writer, RangedTensor column) =>
        column.Datatype switch
        {
            "INT64" => writer.Integers((long)column.Center),
            "FP64" => writer.Double(column.Center),
            _ => writer.Floats([], (float)column.Center),
        };

    /// <summary>Returns the distance of each example's farthest value, [N, 1]. All columns share these operators.</summary>
    private string WriteDistance(GraphWriter writer)
    {
        var values = writer.JoinColumns([
            .. _columns.Select(column =>
                column.Value.Shape.Count == 1
                    ? column.Key
                    : Reshape(writer, column.Key, [-1, column.Value.Width])
            ),
        ]);
        var offsets = writer.Node("Sub", [values, PerValue(column => column.Center)]);
        var scaled = writer.Node("Div", [offsets, PerValue(column => column.Radius)]);
        var distances = writer.Node("Abs", [writer.Cast(scaled, DataType.Float)]);

        // A missing value is NaN or the lowest integer, and neither passes this comparison.
        var floors = PerValue(column =>
            column.Datatype == "INT64" ? long.MinValue : double.NegativeInfinity
        );
        var isPresent = writer.Node("Greater", [values, floors]);
        var present = writer.Node("Where", [isPresent, distances, writer.Floats([], 0)]);
        return writer.Node("ReduceMax", [present, writer.Integers(1)], [Integer("keepdims", 1)]);

        string PerValue(Func<RangedTensor, double> select)
        {
            double[] row =
            [
                .. _columns.Values.SelectMany(column =>
                    Enumerable.Repeat(select(column), column.Width)
                ),
            ];
            return writer.Doubles([row.Length], row);
        }
    }
}
