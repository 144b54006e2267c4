using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Core.Security;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Deletion;

/// <summary>
/// Sends the deletions that Orleans clients request from a resource's grain through <see cref="IDeletions"/>. The grains' own methods
/// delete permanently; they remain for datasets that prune themselves.
/// </summary>
internal sealed class ClientDeletionFilter(IServiceProvider services) : IIncomingGrainCallFilter
{
    public Task Invoke(IIncomingGrainCallContext context) =>
        context.Grain is IDatasetGrain or IFeatureViewGrain or ILabelingGrain
        && context.MethodName == nameof(IDatasetGrain.DeleteAsync)
        && (IsFromClient(context) || IsFromApplication(context))
            ? DeleteAsync(context)
            : context.Invoke();

    // Without authentication there are no notes. A silo's own services call through its hosted client.
    private static bool IsFromClient(IIncomingGrainCallContext context) =>
        ChangeNotes.IsClients
        || (
            context.SourceId is { } source
            && source.IsClient()
            && !$"{source.Key}".StartsWith("hosted-", StringComparison.Ordinal)
        );

    // An application's code calls from inside the silo, as pruning does.
    private static bool IsFromApplication(IIncomingGrainCallContext context) =>
        GrainTypeNames.HasPrefix(context.TargetId.Type)
        && RequestContext.Get(DatasetVersionPruner.PruningHeader) is null;

    private async Task DeleteAsync(IIncomingGrainCallContext context)
    {
        var name = $"{context.TargetId.Key}";
        ResourceRef resource = context.Grain switch
        {
            IDatasetGrain => new(
                DeletionKinds.Dataset,
                context.Request.GetArgument(0) is int version ? $"{name}@{version}" : name
            ),
            IFeatureViewGrain => new(DeletionKinds.FeatureView, name),
            _ => new(DeletionKinds.Labeling, name),
        };

        try
        {
            using var reentrancy = RequestContext.AllowCallChainReentrancy();
            await services
                .GetRequiredService<IDeletions>()
                .DeleteAsync(
                    resource,
                    ReleasedDeletions.OptionsFor(
                        resource,
                        services.GetRequiredService<IProjects>()
                    ),
                    ChangeNotes.CallerOr("local"),
                    CancellationToken.None
                );
            context.Response = Orleans.Serialization.Invocation.Response.Completed;
        }
        catch (NotFoundException)
        {
            // The grain decides whether deleting nothing is an error.
            await context.Invoke();
        }
    }
}
