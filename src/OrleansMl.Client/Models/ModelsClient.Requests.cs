using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Client.Models;

public sealed partial class ModelsClient
{
    /// <summary>Points an alias at a version. The request can also resume the automatic promotions that a rollback has suspended.</summary>
    /// <exception cref="OrleansMlException">The alias is not as expected (<c>conflict</c>), or the cluster rejected the call or did not respond.</exception>
    public Task<ModelSnapshot> MoveAliasAsync(
        string model,
        string alias,
        AliasMoveRequest request,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        var body = request with { CommandId = request.CommandId ?? NewCommandId() };
        return Path(model)
            .Add("aliases", alias)
            .PutAsync<ModelSnapshot>(GatewayContent.Json(body), cancellationToken);
    }

    /// <summary>Approves a proposed version. The request can name the champion that the caller saw.</summary>
    /// <exception cref="OrleansMlException">The champion has changed (<c>conflict</c>), or the cluster rejected the call or did not respond.</exception>
    public Task<ModelSnapshot> ApproveAsync(
        string model,
        string reference,
        ProposalRequest request,
        CancellationToken cancellationToken = default
    ) => ReviewAsync(model, reference, "approve", request, cancellationToken);

    /// <summary>Advances, promotes or rolls back a canary. The request can name the canary that the caller saw.</summary>
    /// <exception cref="OrleansMlException">The canary has ended or changed (<c>conflict</c>), or the cluster rejected the call or did not respond.</exception>
    public Task<TrafficSnapshot> MoveCanaryAsync(
        string model,
        CanaryActionRequest request,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        var body = request with { CommandId = request.CommandId ?? NewCommandId() };
        return Path(model)
            .Add("traffic", "canary")
            .PostAsync<TrafficSnapshot>(GatewayContent.Json(body), cancellationToken);
    }

    private string NewCommandId() => CommandId.New(_transport.Options.TimeProvider);
}
