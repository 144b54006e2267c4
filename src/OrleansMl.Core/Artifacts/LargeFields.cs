using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;

namespace OrleansMl.Core.Artifacts;

/// <summary>Locates the large tensors and metadata values, such as a vocabulary, of an ONNX file without reading them.</summary>
internal static class LargeFields
{
    // Every part costs a synchronous write and a request to a remote store, so small files stay whole and parts are few.
    private const long MinFileBytes = 4 << 20;
    private const long MinFieldBytes = 64 << 10;
    private const int MaxFields = 4_096;

    /// <summary>Returns the ranges in file order; none if the file is small or is not a protobuf message.</summary>
    public static List<(long Offset, long Bytes)> Find(Stream file)
    {
        if (file.Length < MinFileBytes)
            return [];

        try
        {
            return
            [
                .. Find(OnnxField.ModelOf(file))
                    .OrderByDescending(field => field.Length)
                    .Take(MaxFields)
                    .Select(field => (field.Offset, field.Length))
                    .Order(),
            ];
        }
        catch (InvalidDataException)
        {
            return [];
        }
    }

    private static IEnumerable<OnnxField> Find(OnnxField message) =>
        message
            .Fields()
            .Where(field => field.Length >= MinFieldBytes)
            .SelectMany(field =>
                (message.Message, field.Number) switch
                {
                    (OnnxMessage.Entry, StringStringEntryProto.ValueFieldNumber) => [field],
                    (OnnxMessage.Tensor, TensorProto.FloatDataFieldNumber) => [field],
                    (OnnxMessage.Tensor, TensorProto.RawDataFieldNumber) => [field],
                    var (parent, number) when IsSearched(parent, number) => Find(field),
                    _ => [],
                }
            );

    // Subgraphs and functions stay whole, so that a file is split into the parts that are already stored.
    private static bool IsSearched(OnnxMessage parent, int field) =>
        (parent, field) switch
        {
            (OnnxMessage.Model, ModelProto.GraphFieldNumber) => true,
            (OnnxMessage.Model, ModelProto.MetadataPropsFieldNumber) => true,
            _ => OnnxSchema.DeclaredChildOf(parent, field)
                is OnnxMessage.Node
                    or OnnxMessage.Attribute
                    or OnnxMessage.Tensor,
        };
}
