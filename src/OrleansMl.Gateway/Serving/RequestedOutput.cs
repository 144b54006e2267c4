namespace OrleansMl.Gateway.Serving;

/// <summary>A requested output and its format.</summary>
/// <param name="Classes">The number of top classes to return, or 0 for the raw tensor.</param>
/// <param name="IsBinary">Whether to return binary data; null uses the request's default.</param>
internal readonly record struct RequestedOutput(string Name, int Classes, bool? IsBinary = null);
