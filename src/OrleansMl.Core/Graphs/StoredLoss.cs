using Google.Protobuf;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>
/// Keeps the part of a graph that only its loss needs in the file's metadata. The served model then takes no targets, and can still be
/// trained and scored. The part's initializers stay in the graph, where training finds them by name.
/// </summary>
public static class StoredLoss
{
    /// <summary>The metadata key of a Base64-encoded <c>GraphProto</c> with the loss's nodes, inputs and outputs.</summary>
    public const string Key = "orleansml.loss";

    /// <summary>Removes everything that the graph's outputs do not need, and stores what a loss needs of it.</summary>
    /// <param name="model">The model, which is edited in place.</param>
    /// <param name="loss">The loss's declaration; null to store nothing.</param>
    /// <param name="inputs">The inputs that are no longer served.</param>
    public static void Detach(
        OnnxModel model,
        ValueInfoProto? loss,
        IReadOnlyCollection<string> inputs
    )
    {
        var graph = model.Graph;
        List<string> served = [.. graph.Output.Select(output => output.Name)];
        var stored = new GraphProto();
        if (loss is not null && !served.Contains(loss.Name))
        {
            var index = new GraphIndex(graph);
            var shared = index.NodesFor(served).SelectMany(node => node.Output);
            stored.Node.AddRange(index.NodesFor([loss.Name], shared).Select(node => node.Clone()));
            stored.Input.AddRange(graph.Input.Where(input => inputs.Contains(input.Name)));
            stored.Output.Add(loss);
            foreach (var tensor in stored.Node.SelectMany(OnnxNodes.NestedTensors))
                OnnxWriter.Inline(model, tensor);

            model.SetMetadata(Key, Convert.ToBase64String(stored.ToByteArray()));
        }

        var constants = graph
            .Initializer.Select(tensor => tensor.Name)
            .Intersect(stored.Node.SelectMany(OnnxNodes.AllInputs));
        graph.KeepOnly([.. served, .. constants]);
        graph.Input.RemoveWhere(input => inputs.Contains(input.Name));
    }

    /// <summary>Makes a stored loss part of the graph again. A model without one stays unchanged.</summary>
    /// <exception cref="InvalidDataException">The metadata is malformed. The message is a clause about the model.</exception>
    public static OnnxModel Restore(OnnxModel model)
    {
        if (Read(model) is not { } stored)
            return model;

        model.Graph.Node.AddRange(stored.Node);
        model.Graph.Input.AddRange(stored.Input);
        model.Graph.Output.AddRange(stored.Output);
        Discard(model);
        return model;
    }

    /// <summary>Returns the graph's tensors that a stored loss reads, which an edit of the graph must keep.</summary>
    /// <exception cref="InvalidDataException">The metadata is malformed. The message is a clause about the model.</exception>
    public static IEnumerable<string> FindInputs(OnnxModel model) =>
        model
            .Graph.Initializer.Select(tensor => tensor.Name)
            .Concat(model.Graph.Node.SelectMany(node => node.Output))
            .Intersect(Read(model)?.Node.SelectMany(OnnxNodes.AllInputs) ?? []);

    /// <summary>Removes a stored loss, which edits of the graph would invalidate.</summary>
    public static void Discard(OnnxModel model) =>
        model.Proto.MetadataProps.RemoveWhere(entry => entry.Key == Key);

    private static GraphProto? Read(OnnxModel model)
    {
        try
        {
            return model.FindMetadata(Key) is { } text
                ? GraphProto.Parser.ParseFrom(Convert.FromBase64String(text))
                : null;
        }
        catch (Exception error) when (error is FormatException or InvalidProtocolBufferException)
        {
            throw new InvalidDataException(
                $"its metadata '{Key}' is not a Base64-encoded graph.",
                error
            );
        }
    }
}
