using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Preprocessing;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.ModelImport;

/// <summary>Makes a token classifier return the entities of each text.</summary>
internal static class TokenClassifierWrapping
{
    /// <summary>Returns the logits of all positions if the model is a token classifier; otherwise null.</summary>
    public static InferenceTensor? FindLogits(
        ModelConfiguration files,
        IReadOnlyList<InferenceTensor> results
    ) =>
        files.IsForTask("ForTokenClassification")
            ? results.FirstOrDefault(result => result is { Name: "logits", Shape: [1, _, _] })
            : null;

    /// <summary>Adds the graph's output, and returns the step that decodes it.</summary>
    public static SpanOutput Apply(
        GraphWrapper graph,
        ModelConfiguration files,
        TextInput text,
        InferenceTensor logits,
        List<string> notes
    )
    {
        var tags = files.Labels();
        var count = logits.Shape[2];
        if (tags.Length != count)
            throw new InvalidInputException(
                $"config.json has {tags.Length} labels in id2label, but the output '{logits.Name}' has {count} scores per token."
            );

        graph.AddOutput(SpanOutput.Logits, graph.Cast(logits.Name, DataType.Float), -1, count);
        notes.Add(
            $"'{SpanOutput.Entities}' lists the spans that the tags of id2label mark, with offsets in Unicode code points. Longer texts are read in overlapping windows instead of being truncated."
        );
        return new SpanOutput(SpanOutput.Entities, text.Name, SpanOutput.Logits, tags);
    }
}
