using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Core.Deletion;

/// <summary>The errors that the trash causes elsewhere.</summary>
public static class TrashErrors
{
    /// <summary>Returns the error for a new resource that would replace one in the trash.</summary>
    public static ConflictException NameIsTaken(string kind, string name) =>
        new(
            $"The {new ResourceRef(kind, name)} is in the trash. Restore it with 'oml trash restore {kind} {name}', delete it permanently with 'oml trash purge {kind} {name}', or choose another name."
        );
}
