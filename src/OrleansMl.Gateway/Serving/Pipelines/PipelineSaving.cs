using System.Text;
using Orleans;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Services.Serving.Pipelines;

namespace OrleansMl.Gateway.Serving.Pipelines;

/// <summary>Registers a pipeline document as a version, after validating it against the current state of its models.</summary>
internal sealed class PipelineSaving(
    PipelinePlans plans,
    IArtifactStore artifacts,
    IProjects projects,
    IGrainFactory grains
)
{
    /// <param name="text">The pipeline's definition.</param>
    /// <param name="require">Throws if a model that a step names may not be read.</param>
    public async Task<PipelinePlan> PlanAsync(
        string text,
        Action<ResourceUse> require,
        CancellationToken cancellationToken
    )
    {
        if (!PipelineDocument.TryParse(text, out var document, out var errors))
            throw Invalid(errors);
        foreach (var model in document.GetUses())
            require(model);

        var signatures = await plans.SignaturesAsync(document, cancellationToken);
        return PipelinePlanner.TryPlan(document, signatures, out var plan, out errors)
            ? plan
            : throw Invalid(errors);
    }

    public async Task<ModelVersionSnapshot> SaveAsync(
        string name,
        string text,
        string commandId,
        int? expected,
        string by,
        CancellationToken cancellationToken
    )
    {
        var plan = await PlanAsync(text, model => projects.Require(name, model), cancellationToken);
        using var bytes = new MemoryStream(Encoding.UTF8.GetBytes(text));
        var stored = await artifacts.PutAsync(bytes, cancellationToken);
        return await grains
            .GetGrain<IModelGrain>(name)
            .RegisterVersionAsync(
                new ModelRegistration
                {
                    CommandId = commandId,
                    Onnx = stored.Id,
                    Signature = plan.Signature,
                    Lineage = new ModelLineage
                    {
                        Source = $"pipeline of {string.Join(", ", plan.Document.Models)}",
                    },
                    RegisteredBy = by,
                    Pipeline = text,
                    ExpectedLatest = expected,
                },
                cancellationToken
            );
    }

    private static InvalidInputException Invalid(IReadOnlyList<DocumentError> errors) =>
        DocumentError.ToException("pipeline", errors);
}
