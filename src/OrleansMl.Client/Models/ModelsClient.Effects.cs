using OrleansMl.Contracts.Effects;

namespace OrleansMl.Client.Models;

public sealed partial class ModelsClient
{
    /// <summary>Shows how a version affects the model's dependents. With an alias, this is a dry run of moving it to the version.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<ChangePreview> GetEffectsAsync(
        string model,
        string reference,
        string? alias = null,
        CancellationToken cancellationToken = default
    ) =>
        Version(model, reference)
            .Add("effects")
            .With("alias", alias)
            .GetAsync<ChangePreview>(cancellationToken);

    /// <summary>Shows how removing an alias would affect the model's dependents.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<ChangePreview> CheckAliasRemovalAsync(
        string model,
        string alias,
        CancellationToken cancellationToken = default
    ) => Path(model).Add("aliases", alias, "removal").GetAsync<ChangePreview>(cancellationToken);
}
