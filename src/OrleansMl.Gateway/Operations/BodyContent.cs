namespace OrleansMl.Gateway.Operations;

/// <summary>What a request body holds, which decides the <see cref="ListLimits"/> that apply to it.</summary>
internal enum BodyContent
{
    /// <summary>A document, whose values each become an object in memory.</summary>
    Document,

    /// <summary>Lists of rows, which stay text until they are written to tensors. A row may hold tensors.</summary>
    Rows,

    /// <summary>Bytes that are not parsed, or that a streaming reader parses within limits of its own.</summary>
    Opaque,
}
