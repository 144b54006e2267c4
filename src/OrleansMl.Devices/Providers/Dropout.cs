namespace OrleansMl.Devices.Providers;

/// <summary>Turns off a graph's dropout, so that two runs can be compared. Devices have no protobuf library.</summary>
internal static class Dropout
{
    // Field numbers of onnx.proto.
    private const int ModelGraph = 7;
    private const int GraphNode = 1;
    private const int NodeInput = 1;
    private const int NodeOperator = 4;
    private const int NodeDocString = 6;

    private const int Varint = 0;
    private const int Fixed64 = 1;
    private const int LengthDelimited = 2;

    /// <summary>Changes a serialized model in place.</summary>
    public static void Disable(byte[] model)
    {
        var nodes = Fields(model, 0..model.Length, ModelGraph)
            .SelectMany(graph => Fields(model, graph.Value, GraphNode))
            .Where(node =>
                Fields(model, node.Value, NodeOperator)
                    .Any(type => model.AsSpan(type.Value).SequenceEqual("Dropout"u8))
            );

        // Retagging the input `training_mode` as a comment removes it without changing any length.
        foreach (
            var (tag, _) in nodes.SelectMany(node => Fields(model, node.Value, NodeInput).Skip(2))
        )
            model[tag] = (8 * NodeDocString) + LengthDelimited;
    }

    /// <summary>Returns the positions of each occurrence of a message's length-delimited field.</summary>
    private static IEnumerable<(int Tag, Range Value)> Fields(
        byte[] file,
        Range message,
        int number
    )
    {
        var position = message.Start.Value;
        while (position < message.End.Value)
        {
            var start = position;
            var tag = ReadVarint(file, ref position);
            var type = tag & 7;
            var value = type is Varint or LengthDelimited ? ReadVarint(file, ref position) : 0;
            var length = type switch
            {
                Varint => 0,
                LengthDelimited => (int)value,
                Fixed64 => 8,
                _ => 4,
            };

            if (tag >> 3 == number)
                yield return (start, position..(position + length));
            position += length;
        }
    }

    private static long ReadVarint(byte[] file, ref int position)
    {
        var low = file[position++];
        return low < 128 ? low : low - 128 + (128 * ReadVarint(file, ref position));
    }
}
