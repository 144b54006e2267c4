using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace OrleansMl.Platform;

[SupportedOSPlatform("linux")]
internal sealed class LinuxProcessControl : IProcessControl
{
    private const int ProcessScope = 0;
    private const int NicenessStep = 10;
    private const string OutOfMemoryScore = "/proc/self/oom_score_adj";

    // The shell opens the log and is replaced by the program, which therefore keeps the process ID.
    private const string Redirect =
        "umask 077; log=$1; shift; exec \"$@\" >>\"$log\" 2>&1 </dev/null";

    public Process StartDetached(IReadOnlyList<string> command, string logFile) =>
        Process.Start("setsid", ["sh", "-c", Redirect, "sh", logFile, .. command]);

    public string[] CompleteDetach(string[] arguments) => arguments;

    public void RequestStop(Process process) => Posix.Terminate(process);

    public IDisposable? ListenForStop(Action onStop) => null;

    public void KillTree(Process process)
    {
        if (process.HasExited)
            return;

        // The group does not exist yet if the process has only just started.
        _ = Posix.Kill(-process.Id, Posix.Sigkill);
        process.Kill();
    }

    // Relative to this process, whose own priority an operator may have changed.
    public void LowerPriority(Process process) =>
        _ = Posix.SetPriority(
            ProcessScope,
            process.Id,
            Posix.GetPriority(ProcessScope, 0) + NicenessStep
        );

    public void IsolateWorker()
    {
        if (Posix.CreateSession() < 0)
            Console.Error.WriteLine(
                $"setsid failed with error {Marshal.GetLastPInvokeError()}: the worker stays in its parent's process group."
            );

        try
        {
            if (File.Exists(OutOfMemoryScore))
                File.WriteAllText(OutOfMemoryScore, "1000");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine(
                $"Could not raise the worker's out-of-memory kill priority in {OutOfMemoryScore}: {e.Message}"
            );
        }
    }

    public void ExitImmediately(int code) => Posix.Exit(code);
}
