using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Serving.Stages;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Serving.Recommendations;

internal sealed class RecommendationRuntime : ITaskRuntime
{
    public IRequestStage? CreateStage(ModelSignature signature, ServingPolicy policy) =>
        policy.Withdrawn is [_, ..] items ? new WithdrawnItemsStage(items) : null;
}
