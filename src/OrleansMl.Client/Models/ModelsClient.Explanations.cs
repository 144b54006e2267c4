using OrleansMl.Contracts.Serving.Explanations;

namespace OrleansMl.Client.Models;

public sealed partial class ModelsClient
{
    /// <summary>Explains a stored prediction with the version and the inputs that it had. It needs the role backend.</summary>
    /// <exception cref="OrleansMlException">The prediction is not stored, or the cluster rejected the call or did not respond.</exception>
    public Task<PredictionExplanation> ExplainPredictionAsync(
        string model,
        StoredPredictionQuery query,
        CancellationToken cancellationToken = default
    ) =>
        Path(model)
            .Add("predictions", "explain")
            .PostAsync<PredictionExplanation>(GatewayContent.Json(query), cancellationToken);
}
