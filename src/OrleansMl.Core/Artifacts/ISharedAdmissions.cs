namespace OrleansMl.Core.Artifacts;

/// <summary>Serializes a project's storage quota checks across silos. A silo that has its database to itself needs none.</summary>
public interface ISharedAdmissions
{
    /// <summary>Runs a check and its write while no other silo runs one for the project.</summary>
    /// <param name="project">The project.</param>
    /// <param name="admit">Takes the total bytes that all silos have ever admitted for the project, and returns the new total.</param>
    Task RunAsync(
        string project,
        Func<long, Task<long>> admit,
        CancellationToken cancellationToken
    );
}
