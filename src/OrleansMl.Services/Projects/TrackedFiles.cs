using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Projects;

/// <summary>Attaches files to runs and logged models. The caller checks access; <see cref="ITrackedFiles"/> reads the files back.</summary>
public sealed class TrackedFiles(
    ITrackedFiles index,
    Lazy<IArtifactStore> store,
    ProjectStorage quota,
    IProjects projects
)
{
    /// <summary>Stores a file in place of any file with the same path; durable when this returns.</summary>
    /// <param name="project">The project whose quota the file counts towards.</param>
    /// <param name="root">The run or logged model.</param>
    /// <param name="path">The path below the root, such as <c>plots/loss.png</c>.</param>
    /// <param name="content">The content, which is streamed.</param>
    /// <exception cref="InvalidInputException">The path is invalid.</exception>
    /// <exception cref="ConflictException">The file would exceed the project's quota.</exception>
    public async Task<TrackedFile> AttachAsync(
        string project,
        FileRoot root,
        string path,
        Stream content,
        CancellationToken cancellationToken
    )
    {
        path = TrackedPath.Normalize(path);
        if (path.Length == 0)
            throw new InvalidInputException(
                "Invalid path: expected a file name, got an empty path."
            );

        var stored = await store.Value.PutAsync(content, cancellationToken);
        var file = new TrackedFile(path, stored.Id, stored.Bytes);
        await AttachAsync(project, root, [file], cancellationToken);
        return file;
    }

    /// <summary>Attaches files that are already in the artifact store, all or none. Their paths must be normalized.</summary>
    /// <exception cref="ConflictException">The files would exceed the project's quota.</exception>
    public async Task AttachAsync(
        string project,
        FileRoot root,
        IReadOnlyCollection<TrackedFile> files,
        CancellationToken cancellationToken
    )
    {
        await quota.AdmitFilesAsync(
            project,
            files.Select(file => file.Artifact),
            () => index.PutAsync(root, projects.Qualify(project, ""), files, cancellationToken),
            cancellationToken
        );
    }
}
