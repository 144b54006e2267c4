using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving;

/// <summary>The result of one request in a stream: a response or an error. The stream continues after an error.</summary>
/// <param name="Response">The response, or null if the request failed.</param>
/// <param name="Error">The request's error, or null if the request succeeded.</param>
public sealed record InferenceStreamResponse(
    InferenceResponse? Response,
    OrleansMlException? Error
);
