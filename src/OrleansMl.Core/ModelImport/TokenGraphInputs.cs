using OrleansMl.Contracts;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.ModelImport;

/// <summary>The inputs of a text model's graph.</summary>
internal sealed record TokenGraphInputs(
    ValueInfoProto Ids,
    ValueInfoProto? Mask,
    ValueInfoProto? Types,
    ValueInfoProto? Positions
)
{
    /// <exception cref="InvalidInputException">The graph has an input whose role is unknown.</exception>
    public static TokenGraphInputs Of(GraphWrapper graph, TextSettings settings)
    {
        var ids = Find(graph, settings.Ids, "input_ids")
            ?? (graph.Inputs is [var only] ? only : null);
        var mask = Find(graph, settings.Mask, "attention_mask", "input_mask");
        var types = Find(graph, settings.TypeIds, "token_type_ids", "segment_ids");
        var positions = mask is null ? null : Find(graph, given: null, "position_ids");
        if (ids is null || graph.Inputs.Except([ids, mask, types, positions]).Any())
            throw new InvalidInputException(
                $"Expected the inputs input_ids and optionally attention_mask and token_type_ids, but the graph takes {graph.DescribeInputs()}. Name them with text.ids, text.mask and text.type_ids in a preprocessing file."
            );

        return new(ids, mask, types, positions);
    }

    /// <summary>Declares a sequence length, to which serving, training and devices then pad every text.</summary>
    public void FixLength(int length)
    {
        foreach (var input in new[] { Ids, Mask, Types }.OfType<ValueInfoProto>())
            input.Type.TensorType.Shape.Dim[1].DimValue = length;
    }

    private static ValueInfoProto? Find(GraphWrapper graph, string? given, params string[] usual) =>
        given is null
            ? graph.Inputs.FirstOrDefault(input => usual.Contains(input.Name))
            : graph.Inputs.FirstOrDefault(input => input.Name == given)
                ?? throw new InvalidInputException(
                    $"The preprocessing file names the input '{given}', but the graph takes {graph.DescribeInputs()}."
                );
}
