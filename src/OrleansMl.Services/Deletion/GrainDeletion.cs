using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Deletion;

/// <summary>What the method <c>DeleteAsync</c> of a resource's own grain does.</summary>
internal static class GrainDeletion
{
    /// <summary>Moves a resource to the trash through <see cref="IDeletions"/>. Returns false if it does not exist.</summary>
    /// <exception cref="ConflictException">The resource is in use.</exception>
    public static async Task<bool> MoveToTrashAsync(
        this IServiceProvider services,
        ResourceRef resource,
        string by = "local"
    )
    {
        try
        {
            // The deletion calls the grain that waits here.
            using var reentrancy = RequestContext.AllowCallChainReentrancy();
            await services
                .GetRequiredService<IDeletions>()
                .DeleteAsync(resource, new(), ChangeNotes.CallerOr(by), CancellationToken.None);
            return true;
        }
        catch (NotFoundException)
        {
            return false;
        }
    }
}
