using System.Buffers;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>How a file's rows are answered.</summary>
internal interface IRowFormat
{
    /// <summary>The answer's media type.</summary>
    string ContentType { get; }

    /// <summary>Writes what stands before the rows.</summary>
    void WriteHead(IBufferWriter<byte> target);

    /// <summary>Writes some rows.</summary>
    void Write(IBufferWriter<byte> target, RowPredictions answers);
}
