using OrleansMl.Contracts;

namespace OrleansMl.Core.Artifacts;

/// <summary>
/// The index from paths to artifacts. Each row and its artifact reference change in one transaction, so garbage collection and
/// quotas see exactly the indexed files. Paths are normalized by <see cref="TrackedPath"/>.
/// </summary>
public interface ITrackedFiles
{
    /// <summary>The beginning of the owners of these artifact references. The project's name prefix follows it.</summary>
    const string OwnerPrefix = "file/";

    /// <summary>The maximum number of files or folders that one call returns.</summary>
    const int MaxListed = 100_000;

    /// <summary>Adds or replaces files, all or none.</summary>
    /// <param name="root">The root.</param>
    /// <param name="namePrefix">The name prefix of the project that stores them, such as <c>shop.</c>; empty for the default project.</param>
    /// <exception cref="InvalidInputException">A path would be both a file and a folder.</exception>
    Task PutAsync(
        FileRoot root,
        string namePrefix,
        IReadOnlyCollection<TrackedFile> files,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a file, or null if there is none.</summary>
    Task<TrackedFile?> FindAsync(FileRoot root, string path, CancellationToken cancellationToken);

    /// <summary>Lists the direct contents of a folder by name; empty if there is no such folder.</summary>
    /// <exception cref="InvalidInputException">There are more than <see cref="MaxListed"/>.</exception>
    Task<IReadOnlyList<FolderEntry>> ListAsync(
        FileRoot root,
        string folder,
        CancellationToken cancellationToken
    );

    /// <summary>Lists all files below a folder, with paths relative to that folder.</summary>
    /// <exception cref="InvalidInputException">There are more than <see cref="MaxListed"/>.</exception>
    Task<IReadOnlyList<TrackedFile>> ListAllAsync(
        FileRoot root,
        string folder,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes a file, or a folder with its contents.</summary>
    Task DeleteAsync(FileRoot root, string path, CancellationToken cancellationToken);
}
