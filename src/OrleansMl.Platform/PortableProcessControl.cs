using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace OrleansMl.Platform;

internal sealed partial class PortableProcessControl : IProcessControl
{
    private const string DetachedOption = "--detached-log";
    private const nint CurrentProcess = -1;

    public Process StartDetached(IReadOnlyList<string> command, string logFile)
    {
        // A child that inherited our output would keep a caller's pipe open. On Windows, only ShellExecute passes on no handles.
        var usesShell = OperatingSystem.IsWindows();
        var start = new ProcessStartInfo(command[0], [.. command.Skip(1), DetachedOption, logFile])
        {
            UseShellExecute = usesShell,
            WindowStyle = ProcessWindowStyle.Hidden,
            RedirectStandardInput = !usesShell,
            RedirectStandardOutput = !usesShell,
            RedirectStandardError = !usesShell,
        };

        // The child would have nowhere to report that the log is not writable.
        new AppendingLog(logFile).Dispose();
        return Process.Start(start)
            ?? throw new IOException($"'{command[0]}' could not be started.");
    }

    public string[] CompleteDetach(string[] arguments)
    {
        if (arguments is not [.. var own, DetachedOption, var logFile])
            return arguments;

        if (!OperatingSystem.IsWindows())
            _ = Posix.CreateSession();

        var log = TextWriter.Synchronized(
            new StreamWriter(new AppendingLog(logFile)) { AutoFlush = true }
        );
        Console.SetOut(log);
        Console.SetError(log);
        AppDomain.CurrentDomain.UnhandledException += (_, e) =>
            log.WriteLine($"Unhandled exception. {e.ExceptionObject}");
        return own;
    }

    public void RequestStop(Process process)
    {
        if (StopPipe.TryRequest(process))
            return;

        if (OperatingSystem.IsWindows())
            throw new IOException(
                $"Process {process.Id} did not accept the request to stop. Run this command as the user who started it, with the same elevation, or end it with 'taskkill /f /pid {process.Id}'."
            );

        // The pipe is in the temporary folder, which may have been cleaned or may differ between the processes.
        Posix.Terminate(process);
    }

    public IDisposable ListenForStop(Action onStop) => new StopPipe(onStop);

    public void KillTree(Process process)
    {
        try
        {
            process.Kill(entireProcessTree: true);
        }
        catch (Exception e) when (e is AggregateException or Win32Exception)
        {
            // Windows denies access to a process that is already exiting.
        }
    }

    public void LowerPriority(Process process)
    {
        try
        {
            process.PriorityClass = ProcessPriorityClass.BelowNormal;
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception)
        {
            // The process has exited, or its priority is lower already.
        }
    }

    public void IsolateWorker()
    {
        // KillTree finds descendants by their parents, so it needs no process group.
    }

    public void ExitImmediately(int code)
    {
        if (OperatingSystem.IsWindows())
            _ = TerminateProcess(CurrentProcess, code);
        else
            Posix.Exit(code);
    }

    [SupportedOSPlatform("windows")]
    [LibraryImport("kernel32")]
    private static partial int TerminateProcess(nint process, int code);
}
