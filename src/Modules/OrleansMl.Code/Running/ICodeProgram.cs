namespace OrleansMl.Code.Running;

/// <summary>What distinguishes one kind of code from another. <see cref="CodeRunner"/> does the rest.</summary>
public interface ICodeProgram
{
    /// <summary>Writes any additional files, and returns the command to run in the code folder: the program and its arguments.</summary>
    Task<IReadOnlyList<string>> PrepareAsync(
        CodeSession session,
        CancellationToken cancellationToken
    );

    /// <summary>Runs concurrently with the process.</summary>
    /// <param name="session">The attempt.</param>
    /// <param name="exited">Completes when the process has ended.</param>
    /// <param name="cancellationToken">Cancelled when the process has ended.</param>
    Task AccompanyAsync(CodeSession session, Task exited, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <summary>Runs after all processes have ended, and before the output folder is stored.</summary>
    /// <param name="session">The attempt.</param>
    /// <param name="exitCode">The exit code; null if the cluster stopped the process.</param>
    /// <returns>A description of the failure that replaces the one derived from the exit code; null keeps that one.</returns>
    Task<string?> FinishAsync(CodeSession session, int? exitCode) => Task.FromResult<string?>(null);
}
