using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving;

/// <summary>The result of one request in a stream: a response or an error. The stream continues after an error.</summary>
/// <param name="Response">The response, or null if the request failed.</param>
/// <param name="Error">The request's error, or null if the request succeeded.</param>
public sealed record InferenceStreamResponse(InferenceResponse? Response, OrleansMlException? Error)
{
    /// <summary>Converts from <c>InferenceStreamAnswer</c>, the equivalent type of earlier releases.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator InferenceStreamResponse?(InferenceStreamAnswer? value) =>
        value is null ? null : new(value.Response, value.Error);

    /// <summary>Converts to <c>InferenceStreamAnswer</c>, the equivalent type of earlier releases.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator InferenceStreamAnswer?(InferenceStreamResponse? value) =>
        value is null ? null : new(value.Response, value.Error);
}
