using System.Text.Json;

namespace OrleansMl.Gateway.Serving.Invocations;

/// <summary>The response of <c>invocations</c>, for the API description.</summary>
/// <param name="Predictions">For each row: a classifier's label, a regressor's value, or else the model's outputs.</param>
/// <param name="Notes">Warnings about the request; absent if there are none.</param>
internal sealed record InvocationResponse(
    IReadOnlyList<JsonElement> Predictions,
    IReadOnlyList<string>? Notes = null
);
