using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace OrleansMl.Platform;

/// <summary>C library functions whose signatures and constants are the same on Linux and macOS.</summary>
[UnsupportedOSPlatform("windows")]
internal static partial class Posix
{
    public const int Sigkill = 9;
    private const int Sigterm = 15;

    public static void Terminate(Process process)
    {
        if (process.HasExited || Kill(process.Id, Sigterm) == 0)
            return;

        var reason = Marshal.GetLastPInvokeErrorMessage();
        if (!process.HasExited)
            throw new IOException($"Process {process.Id} cannot be stopped: {reason}.");
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    public static partial int Kill(int processId, int signal);

    [LibraryImport("libc", EntryPoint = "setsid", SetLastError = true)]
    public static partial int CreateSession();

    [LibraryImport("libc", EntryPoint = "_exit")]
    public static partial void Exit(int code);

    [LibraryImport("libc", EntryPoint = "getpriority")]
    public static partial int GetPriority(int scope, int id);

    [LibraryImport("libc", EntryPoint = "setpriority")]
    public static partial int SetPriority(int scope, int id, int niceness);
}
