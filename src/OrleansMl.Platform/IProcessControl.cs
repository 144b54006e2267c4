using System.Diagnostics;

namespace OrleansMl.Platform;

/// <summary>The operations for which Linux has signals, sessions and process groups.</summary>
public interface IProcessControl
{
    /// <summary>Starts a program that outlives this process and its terminal, and appends its output to a file.</summary>
    /// <remarks>The program must pass its arguments through <see cref="CompleteDetach"/>.</remarks>
    Process StartDetached(IReadOnlyList<string> command, string logFile);

    /// <summary>Does the child's part of <see cref="StartDetached"/>, if any, and returns the program's own arguments.</summary>
    string[] CompleteDetach(string[] arguments);

    /// <summary>Requests a graceful shutdown. Does nothing if the process has exited.</summary>
    /// <exception cref="IOException">The request could not be delivered.</exception>
    void RequestStop(Process process);

    /// <summary>Handles a <see cref="RequestStop"/> that does not arrive as SIGTERM. Returns null if all of them do.</summary>
    IDisposable? ListenForStop(Action onStop);

    /// <summary>Kills a process that has called <see cref="IsolateWorker"/>, with its descendants.</summary>
    void KillTree(Process process);

    /// <summary>Lowers the scheduling priority of a process, if the system permits it.</summary>
    void LowerPriority(Process process);

    /// <summary>Prepares this process to be killed without its parent, by <see cref="KillTree"/> or for lack of memory.</summary>
    void IsolateWorker();

    /// <summary>Ends this process without finalizers or exit handlers, even if other threads are stuck in native code.</summary>
    void ExitImmediately(int code);
}
