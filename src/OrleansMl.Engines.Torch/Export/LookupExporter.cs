using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using static OrleansMl.Core.Graphs.GraphWriter;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>
/// Writes a model that <see cref="ModelPlan.LooksUpWeights"/>, so that a row costs the same with any number of categories. Each head keeps
/// its single weight matrix, which federated rounds overwrite by name.
/// </summary>
internal sealed class LookupExporter
{
    private readonly GraphWriter _graph;
    private readonly List<string> _categoryColumns = [];
    private readonly List<long> _otherColumns = [];
    private readonly string? _others;

    /// <param name="writeInputs">Writes the joined features of the inputs that are not one-hot.</param>
    public LookupExporter(
        GraphWriter graph,
        ModelPlan plan,
        Func<IReadOnlyList<InputPlan>, string> writeInputs
    )
    {
        _graph = graph;
        List<InputPlan> others = [];
        var offset = 0;
        foreach (var input in plan.Inputs)
        {
            if (input.Encoder is [OneHotLayer])
            {
                var index = new TransformExporter(graph).Write(input.Transform, input.Name);
                _categoryColumns.Add(graph.Node("Add", [index, graph.Integers(offset)]));
            }
            else
            {
                others.Add(input);
                _otherColumns.AddRange(
                    Enumerable.Range(offset, input.Width).Select(column => (long)column)
                );
            }
            offset += input.Width;
        }
        _others = others.Count == 0 ? null : writeInputs(others);
    }

    /// <summary>Writes the scores of one head, N × outputs.</summary>
    public string Write(string weight, string bias)
    {
        var rest = _others is null
            ? bias
            : _graph.Node(
                "Gemm",
                [_others, Columns(_graph.Integers([.. _otherColumns])), bias],
                [Integer("transB", 1)]
            );
        var categories = _graph.Node("Sum", _categoryColumns.ConvertAll(Columns));
        return _graph.Node(
            "Add",
            [rest, _graph.Node("Transpose", [categories], [IntegerList("perm", 1, 0)])]
        );

        string Columns(string indices) =>
            _graph.Node("Gather", [weight, indices], [Integer("axis", 1)]);
    }
}
