using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Projects;

namespace OrleansMl.Grains.Operations;

[GrainType("oml-catalog")]
[StatelessWorker]
[Reentrant]
internal sealed class CatalogGrain(ICatalog catalog, ModelScopeGuard scope) : Grain, ICatalogGrain
{
    private const int MaxLimit = 500;
    private const int MaxPrefixLength = 200;

    public async Task<CatalogPage> ListAsync(
        CatalogRequest request,
        CancellationToken cancellationToken
    )
    {
        if (request is not { Offset: >= 0, Limit: >= 1 and <= MaxLimit })
            throw new InvalidInputException(
                $"Expected an offset of at least 0 and a limit of 1 to {MaxLimit}, got {request?.Offset} and {request?.Limit}."
            );
        if (
            request.Prefix is { } prefix
            && (prefix.Length > MaxPrefixLength || prefix.Any(char.IsControl))
        )
            throw new InvalidInputException(
                $"prefix: expected at most {MaxPrefixLength} printable characters."
            );

        var (kind, resource, statuses) = Describe(request.Kind);
        var query = new CatalogQuery(
            kind,
            ParseStatuses(request.Status, statuses),
            request.Prefix,
            request.Offset,
            request.Limit
        )
        {
            Names = await AuthorizeAsync(request, resource, cancellationToken),
        };
        return await catalog.ReadPageAsync(query, cancellationToken);
    }

    private async Task<NameFilter?> AuthorizeAsync(
        CatalogRequest request,
        ResourceKind resource,
        CancellationToken cancellationToken
    )
    {
        if (ChangeNotes.Grant is not { } caller)
            return null;

        if (
            request.Kind is CatalogKind.ModelVersions
            && request.Prefix?.Split('@') is [var model, _]
        )
            ChangeNotes.RequireModel(model);
        else if (
            !caller.Models.All
            && resource
                is not (ResourceKind.Dataset or ResourceKind.FeatureView or ResourceKind.Labeling)
        )
            throw new AccessRefusedException(
                $"'{caller.Name}' is limited to the models {caller.Models}, but listing {request.Kind} requires access to all models."
            );

        return await scope.VisibleAsync(caller, resource, cancellationToken);
    }

    private static string[] ParseStatuses(string? text, string[] known) =>
        Array.ConvertAll(text?.Split(',', StringSplitOptions.TrimEntries) ?? [], status =>
            Array.Find(known, name => name.Equals(status, StringComparison.OrdinalIgnoreCase))
            ?? throw new InvalidInputException(
                $"status: expected {(known.Length > 0 ? $"one of {string.Join(", ", known)}" : "none for this kind of resource")}, got '{status}'."
            )
        );

    private static (string Kind, ResourceKind Resource, string[] Statuses) Describe(
        CatalogKind kind
    ) =>
        kind switch
        {
            CatalogKind.Datasets => (CatalogKinds.Dataset, ResourceKind.Dataset, []),
            CatalogKind.FeatureViews => (CatalogKinds.FeatureView, ResourceKind.FeatureView, []),
            CatalogKind.Labelings => (CatalogKinds.Labeling, ResourceKind.Labeling, []),
            CatalogKind.Models => (
                CatalogKinds.Model,
                ResourceKind.Model,
                [CatalogKinds.PipelineStatus]
            ),
            CatalogKind.ModelVersions => (CatalogKinds.ModelVersion, ResourceKind.Model, []),
            CatalogKind.TrainingRuns => (
                CatalogKinds.TrainingRun,
                ResourceKind.Task,
                Enum.GetNames<TrainingRunPhase>()
            ),
            CatalogKind.ScoringJobs => (
                CatalogKinds.InferenceJob,
                ResourceKind.Task,
                Enum.GetNames<InferenceJobPhase>()
            ),
            CatalogKind.Tasks => (CatalogKinds.Work, ResourceKind.Task, Enum.GetNames<WorkPhase>()),
            CatalogKind.Flows => (CatalogKinds.Flow, ResourceKind.Flow, ["Active", "Paused"]),
            CatalogKind.Schedules => (
                CatalogKinds.BatchSchedule,
                ResourceKind.Schedule,
                ["Active", "Paused"]
            ),
            CatalogKind.FederatedJobs => (
                CatalogKinds.FederatedJob,
                ResourceKind.FederatedJob,
                Enum.GetNames<FederatedJobPhase>()
            ),
            _ => throw new InvalidInputException(
                $"kind: expected one of {string.Join(", ", Enum.GetNames<CatalogKind>())}, got {kind}."
            ),
        };
}
