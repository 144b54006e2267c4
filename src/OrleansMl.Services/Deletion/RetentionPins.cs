using OrleansMl.Contracts.Deletion;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Deletion;

/// <summary>Makes a restore last, by pinning what a retention policy would delete again.</summary>
internal sealed class RetentionPins(ExpiryPlanner expiry, RetentionSettings settings)
{
    /// <summary>Runs a restore, and returns a note for each pin.</summary>
    /// <param name="entry">The entry of the trash that is restored.</param>
    /// <param name="restored">Its resource and all parts.</param>
    public async Task<List<string>> ProtectAsync(
        TrashEntry entry,
        List<ResourceRef> restored,
        string by,
        Func<Task> restore,
        CancellationToken cancellationToken
    )
    {
        List<string> notes = [];

        // This pin comes first, because a sweep completes an interrupted restore and then applies the policies.
        if (entry.DeletedBy == DeletionSweep.Rule)
            await PinAsync(entry.Resource);

        await restore();
        foreach (
            var expired in await expiry.PlanAsync(restored.ToHashSet().Contains, cancellationToken)
        )
            await PinAsync(expired.Plan.Root);

        return notes;

        async Task PinAsync(ResourceRef resource)
        {
            await settings.PinAsync(resource, by, cancellationToken);
            notes.Add(
                $"The {resource} is now pinned, so that no retention policy deletes it again. To undo that, run 'oml retention unpin {resource.Kind} {resource.Name}'."
            );
        }
    }
}
