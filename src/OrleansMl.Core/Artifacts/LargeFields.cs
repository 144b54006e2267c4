namespace OrleansMl.Core.Artifacts;

/// <summary>Locates the large tensors and metadata values, such as a vocabulary, of an ONNX file without reading them.</summary>
internal static class LargeFields
{
    // Every part costs a synchronous write and a request to a remote store, so small files stay whole and parts are few.
    private const long MinFileBytes = 4 << 20;
    private const long MinFieldBytes = 64 << 10;
    private const int MaxFields = 4_096;

    private enum Content
    {
        Other,
        Model,
        Metadata,
        Graph,
        Node,
        Attribute,
        Tensor,
        Data,
    }

    /// <summary>Returns the ranges in file order; none if the file is small or is not a protobuf message.</summary>
    public static List<(long Offset, long Bytes)> Find(Stream file)
    {
        List<(long Offset, long Bytes)> found = [];
        if (file.Length < MinFileBytes)
            return found;

        file.Position = 0;
        return TryWalk(file, Content.Model, file.Length, found)
            ? [.. found.OrderByDescending(field => field.Bytes).Take(MaxFields).Order()]
            : [];
    }

    private static bool TryWalk(Stream file, Content message, long end, List<(long, long)> found)
    {
        while (file.Position < end)
        {
            var key = ReadVarint(file);
            var bytes = (key & 7) switch
            {
                0 => ReadVarint(file) is null ? null : 0,
                1 => 8,
                2 => ReadVarint(file),
                5 => 4,
                _ => null,
            };
            var start = file.Position;
            if (key is not >= 8 || bytes is not (>= 0 and var length) || length > end - start)
                return false;

            var child = length < MinFieldBytes ? Content.Other : ChildOf(message, key.Value >> 3);
            if (child is Content.Data)
                found.Add((start, length));
            else if (child is not Content.Other && !TryWalk(file, child, start + length, found))
                return false;
            file.Position = start + length;
        }

        return true;
    }

    // The field numbers of onnx.proto. Subgraphs are left out, which bounds the depth.
    private static Content ChildOf(Content parent, long field) =>
        (parent, field) switch
        {
            (Content.Model, 7) => Content.Graph,
            (Content.Model, 14) => Content.Metadata,
            (Content.Graph, 1) => Content.Node,
            (Content.Node, 5) => Content.Attribute,
            (Content.Graph or Content.Attribute, 5) => Content.Tensor,
            (Content.Metadata, 2) or (Content.Tensor, 4 or 9) => Content.Data,
            _ => Content.Other,
        };

    private static long? ReadVarint(Stream file)
    {
        long value = 0;
        for (var shift = 0; shift < 64 && file.ReadByte() is >= 0 and var next; shift += 7)
        {
            value |= (long)(next & 0x7f) << shift;
            if (next < 0x80)
                return value;
        }

        return null;
    }
}
