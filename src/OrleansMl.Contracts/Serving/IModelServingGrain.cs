using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving;

/// <summary>Manages the serving policy of a model, keyed by the model's name.</summary>
[Alias("oml.IModelServingGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelServingGrain : IGrainWithStringKey
{
    /// <summary>Returns the policy, or the default policy if none was set.</summary>
    [ClientAccess(Permission.Read, ClientScope.Key, OwnerOnly = true)]
    [Alias("Get")]
    Task<ServingPolicySnapshot> GetAsync(CancellationToken cancellationToken);

    /// <summary>Replaces the policy; durable on return. Each serving silo applies the new policy at its next periodic refresh.</summary>
    /// <exception cref="InvalidInputException">The policy is invalid; the message names the section and key.</exception>
    /// <exception cref="NotFoundException">No such model.</exception>
    /// <exception cref="ConflictException">The policy does not have the expected revision.</exception>
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.serving.set")]
    [Alias("Set")]
    Task<ServingPolicySnapshot> SetAsync(
        ServingPolicyChange change,
        CancellationToken cancellationToken
    );
}
