using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Deletion;

/// <summary>The behavior of the routes and grain methods that delete one kind of resource and take no options.</summary>
public static class ReleasedDeletions
{
    /// <summary>Programs delete a dataset to make room under a storage quota, which the trash would not free.</summary>
    public static DeleteOptions OptionsFor(ResourceRef resource, IProjects projects) =>
        new()
        {
            Purge =
                resource.Kind == DeletionKinds.Dataset
                && projects.QuotasOf(projects.OwnerOf(resource.Name.Split('@')[0])).StoredBytes
                    is not null,
        };
}
