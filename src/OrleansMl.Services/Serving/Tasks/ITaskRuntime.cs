using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Serving.Stages;

namespace OrleansMl.Services.Serving.Tasks;

/// <summary>What the versions of a task need on a silo. It is registered under the task's key, and each default does nothing.</summary>
public interface ITaskRuntime
{
    /// <summary>Supplies the rows of a dataset that versions read while they serve; null if they read none.</summary>
    IServedHistory? History => null;

    /// <summary>Returns the last stage of a version's requests under a policy; null if they need none.</summary>
    IRequestStage? CreateStage(ModelSignature signature, ServingPolicy policy) => null;

    /// <summary>Computes a shadow's own inputs in place of those that the stage added for another version.</summary>
    ValueTask<InferenceRequest> AdaptToShadowAsync(
        ModelVersionId shadow,
        ModelSignature signature,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) => new(request);

    /// <summary>Returns an annotator for one batch of a model's logged predictions; null if requests have no context.</summary>
    IPredictionAnnotator? CreateAnnotator(ModelSnapshot model) => null;
}
