using System.Text.Json.Serialization;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Deletion;

/// <summary>A resource in the trash.</summary>
/// <param name="Entry">What users see.</param>
/// <param name="Phase">The phase of the deletion. It counts only for a resource that was not deleted with another one.</param>
/// <param name="Order">The resource's position in its deletion.</param>
/// <param name="Tracked">See <see cref="ResourceDescription.Tracked"/>.</param>
internal sealed record TrashRow(TrashEntry Entry, TrashPhase Phase, int Order, ResourceRef? Tracked)
{
    [JsonIgnore]
    public ResourceRef Resource => Entry.Resource;

    /// <summary>Returns the row as a deletion of its own.</summary>
    public TrashRow Detach(TrashPhase phase) =>
        this with
        {
            Entry = Entry with { DeletedWith = null },
            Phase = phase,
        };
}
